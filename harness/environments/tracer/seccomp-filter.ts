/** Compiles rules to classic BPF, so that other calls never stop a program. See seccomp(2). */

import type { CallFilter, Condition } from './protocol.ts';
import { architecture, noCall } from './system-calls.ts';

type Instruction = readonly [code: number, operand: number, ifTrue?: number, ifFalse?: number];

const load = (offset: number): Instruction => [0x20, offset];
const and = (mask: number): Instruction => [0x54, mask];
const ifEqual = (value: number, skipped: number, otherwise = 0): Instruction => [0x15, value, skipped, otherwise];
const skip = (count: number): Instruction => [0x05, count];
const allow: Instruction = [0x06, 0x7fff0000];
const trace: Instruction = [0x06, 0x7ff00000];
/** With ONLY_WATCHED of `native/tracer.h` as its data. */
const watch: Instruction = [0x06, 0x7ff00002];

/** In `struct seccomp_data`. */
const offsets = { call: 0, architecture: 4, arguments: 16 };

function onlyIf(rest: readonly Instruction[], { argument, mask = 0xffffffff, values }: Condition): Instruction[] {
  const tests = values?.map((value, at) => ifEqual(value, values.length - at)) ?? [ifEqual(0, 0, 1)];
  return [load(offsets.arguments + 8 * argument), and(mask), ...tests, skip(rest.length), ...rest];
}

const casesOf = (filters: readonly CallFilter[], stop: Instruction): Instruction[] =>
  filters.flatMap(({ call, when = [] }) => {
    if (call === noCall) return [];
    const body = [...when.reduceRight(onlyIf, [stop]), load(offsets.call)];
    return [ifEqual(call, 0, body.length), ...body];
  });

/** A call stops the program if any of its filters holds. If only a `watched` one does, the call passes its rule. */
export function filterOf(filters: readonly CallFilter[], watched: readonly CallFilter[] = []): Buffer {
  const program = [
    load(offsets.architecture),
    ifEqual(architecture.auditCode, 1),
    allow,
    load(offsets.call),
    ...casesOf(filters, trace),
    ...casesOf(watched, watch),
    allow,
  ];
  return Buffer.concat(program.map(encode));
}

function encode([code, operand, ifTrue = 0, ifFalse = 0]: Instruction): Buffer {
  const bytes = Buffer.from([code, 0, ifTrue, ifFalse, 0, 0, 0, 0]);
  bytes.writeUInt32LE(operand, 4);
  return bytes;
}
