import { standardInput } from '../support/standard-input.ts';

/**
 * Rewrites arguments that the parser would misread: `-` becomes the path of standard input, and everything after `--`
 * is positional even if it looks like an option.
 */
export function normaliseArguments(args: readonly string[]): string[] {
  const end = args.indexOf('--');
  const [before, after] = end === -1 ? [args, []] : [args.slice(0, end), args.slice(end + 1)];
  const files = after.map((name) => (name.startsWith('-') && name !== '-' ? `./${name}` : name));
  return [...before, ...files].map((name) => (name === '-' ? standardInput : name));
}
