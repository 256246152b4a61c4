import type { OptionDeclaration } from '../../contract/options.ts';
import { optionDeclarations as common, parseOptions as parseCommon } from '../../kit/atomic-commit/options.ts';
import { oneOf, requireKnown } from '../../kit/node/options.ts';
import type { Mode } from './rules.ts';

/** Options for `--option name=value`. */
export const optionDeclarations = {
  mode: {
    summary:
      'which participants may decide a transaction without its coordinator: a quorum, or any survivors (classic)',
    default: 'quorum',
    values: ['quorum', 'classic'],
    worthTrying: ['quorum', 'classic'],
  },
  ...common,
  'in-doubt-timeout-ms': {
    summary: 'timeout after which participants decide a transaction without its coordinator, in milliseconds',
    // Longer than a live coordinator can be silent: it waits for the votes, and then for the precommit
    // acknowledgements.
    default: '1000',
  },
} as const satisfies Record<string, OptionDeclaration>;

export interface ThreePhaseOptions extends ReturnType<typeof parseCommon> {
  readonly mode: Mode;
}

/** Throws a TypeError if an option is invalid. */
export function parseOptions(given: Readonly<Record<string, string>>): ThreePhaseOptions {
  requireKnown(given, optionDeclarations);
  const { 'in-doubt-timeout-ms': doubt } = optionDeclarations;
  return {
    ...parseCommon({ 'in-doubt-timeout-ms': doubt.default, ...given }),
    mode: oneOf('mode', given, optionDeclarations.mode),
  };
}
