import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { isWithin, realPath } from '../../../../support/paths.ts';
import type { CallOrigin, Frame } from '../attribution/calls.ts';
import type { Location } from './locations.ts';

/** Each continues "no source line for a statement". */
const reasons = {
  library: 'from the library',
  detached: 'that was sent outside any call from your code',
  returned: "whose query was returned without 'await'",
  batched: 'that Prisma batched with those of other lines',
  autoflush: "from SQLAlchemy's autoflush",
  unmapped: 'from compiled code without a current source map',
  ambiguous: 'that several lines sent at once',
};

/** The user's code: the application's working directory, and the repository around it. */
export class Project {
  readonly #folder: string;
  readonly #repository: string | undefined;

  constructor(folder: string) {
    this.#folder = realPath(folder) ?? resolve(folder);
    this.#repository = repositoryOf(this.#folder);
  }

  /** `others` are the origins of the execution's statements with another shape. */
  locate(origin: CallOrigin, others: readonly CallOrigin[]): Location {
    if ('why' in origin) return { whyNoSource: `${reasons[origin.why]} ${origin.subject ?? ''}`.trim() };
    const stacks = others.flatMap((one) => ('frames' in one ? [one.frames] : []));
    const [first, ...rest] = distinguishing(origin.frames, stacks).map((frame) => this.#placeOf(frame));
    if (first === undefined) return { whyNoSource: 'from a file outside the project' };
    const callers = rest.filter((place) => place !== undefined);
    return { source: { ...first, ...(callers.length > 0 && { callers }) } };
  }

  #placeOf({ file, line, function: name }: Frame): Location['source'] {
    const path = realPath(file);
    if (path === undefined || !isWithin(path, this.#repository ?? this.#folder)) return undefined;
    return {
      file: relative(this.#folder, path),
      line,
      ...(name !== undefined && { function: name }),
      ...(this.#repository !== undefined && { repositoryFile: relative(this.#repository, path) }),
    };
  }
}

/** A line that sends different statements for different callers, as in a `query()` wrapper, says little without its callers. */
function distinguishing(frames: readonly Frame[], stacks: readonly (readonly Frame[])[]): Frame[] {
  const forks = stacks.map((other) =>
    frames.findIndex(
      ({ file, line }, at) => at < other.length && (other[at]!.file !== file || other[at]!.line !== line),
    ),
  );
  return frames.slice(0, 1 + Math.max(0, ...forks));
}

/** Without git in its container, a job of GitHub Actions gets the files only. */
function repositoryOf(directory: string): string | undefined {
  if (existsSync(join(directory, '.git')) || directory === process.env.GITHUB_WORKSPACE) return directory;
  return dirname(directory) === directory ? undefined : repositoryOf(dirname(directory));
}
