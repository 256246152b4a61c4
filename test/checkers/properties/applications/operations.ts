import type { Value } from '../../../../checkers/history/operation.ts';
import type { Short } from '../../history/events.ts';

interface Fields {
  readonly input?: Value;
  readonly output?: Value;
  readonly result?: Value;
  readonly phase?: string | undefined;
  readonly type?: 'ok' | 'fail';
  readonly node?: string;
  readonly process?: number;
}

const defined = (fields: object) => Object.fromEntries(Object.entries(fields).filter(([, is]) => is !== undefined));

/** The invocation and the completion of an operation. */
export const op = (f: string, key: string | undefined, fields: Fields = {}): Short[] => {
  const { input, output = input, result, phase, node, type = 'ok', process = 0 } = fields;
  return [
    [process, 'invoke', f, defined({ key, phase, node, value: input })],
    [process, type, f, defined({ key, phase, node, value: output, result })],
  ];
};
