/** Gives a node the new boot id that a machine has after a power loss. See `native/boot-id.c`. */

import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import type { Condition } from './protocol.ts';
import { calls } from './system-calls.ts';
import type { Interceptor, Tracer } from './tracer.ts';

const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC, O_DIRECTORY } = constants;
export const onlyReads = (argument: number): Condition[] => [
  { argument, mask: O_WRONLY | O_RDWR | O_CREAT | O_TRUNC | O_DIRECTORY, values: [0] },
];

export class NewBoot implements Interceptor {
  readonly rules = [];
  readonly unreportedCalls = [
    { name: 'open', call: calls.open, when: onlyReads(1) },
    { name: 'openat', call: calls.openat, when: onlyReads(2) },
    { name: 'openat2', call: calls.openat2 },
    { name: 'fstatfs', call: calls.fstatfs },
  ];
  readonly #id: string;

  constructor(id: string = randomUUID()) {
    this.#id = id;
  }

  onStart(tracer: Tracer): void {
    tracer.send('set-boot-id', 0, [], Buffer.from(this.#id));
  }
}
