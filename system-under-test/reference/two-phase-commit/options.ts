import type { OptionDeclaration } from '../../contract/options.ts';
import { optionDeclarations as common, parseOptions as parseCommon } from '../../kit/atomic-commit/options.ts';
import { oneOf, requireKnown } from '../../kit/node/options.ts';
import { optionDeclarations as ofService, parseOptions as parseServiceOptions } from '../../kit/service/options.ts';
import { raftOptions } from '../../kit/service/raft-options.ts';

const { 'max-sessions': _, 'request-timeout-ms': __, ...groupOptions } = ofService;

/** Options for `--option name=value`. */
export const optionDeclarations = {
  coordinator: {
    summary: 'whether a coordinator keeps its decisions on its own disk, or in a consensus group of all nodes',
    default: 'single',
    values: ['single', 'replicated'],
    worthTrying: ['single', 'replicated'],
  },
  ...common,
  ...groupOptions,
} as const satisfies Record<string, OptionDeclaration>;

export interface TwoPhaseOptions extends ReturnType<typeof parseCommon> {
  readonly coordinator: 'single' | 'replicated';
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): TwoPhaseOptions {
  requireKnown(given, optionDeclarations);
  raftOptions(parseServiceOptions(given).core, {});
  return { ...parseCommon(given), coordinator: oneOf('coordinator', given, optionDeclarations.coordinator) };
}
