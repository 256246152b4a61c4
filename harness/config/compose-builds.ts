/** The images that a Compose project builds, and the files that they are built from. */

import { resolve } from 'node:path';
import { readSettingsFile } from '../support/text-file.ts';

export interface BuildingService {
  readonly image?: string;
  readonly pull_policy?: string;
  readonly build?: {
    readonly context?: string;
    readonly dockerfile?: string;
    readonly dockerfile_inline?: string;
    readonly args?: Readonly<Record<string, unknown>>;
    readonly tags?: readonly string[];
  };
}

export interface Build {
  readonly service: string;
  /** The name that the file gives to the image. */
  readonly image: string | undefined;
  /** A directory, or the URL of a repository. */
  readonly context: string;
  readonly dockerfile: string;
  /** The paths in the context that the Dockerfile copies, which may contain wildcards. */
  readonly sources: readonly string[];
  /** The services that run the image, including the one that builds it. */
  readonly users: readonly string[];
  /** Whether another build of the project refers to the image by its name, as in `FROM`. */
  readonly isBase: boolean;
}

const withTag = (image: string): string => (/:[^/]+$/.test(image) ? image : `${image}:latest`);

function readOrEmpty(path: string): string {
  try {
    return readSettingsFile(path);
  } catch {
    return ''; // a remote context, or an error that the build reports
  }
}

/** The whole context if the Dockerfile cannot be read, or if a source depends on a variable. */
function sourcesIn(dockerfile: string): string[] {
  const lines = dockerfile.replaceAll(/^\s*#.*\n/gm, '').replaceAll(/\\\s*\n/g, ' ');
  if (lines.trim() === '' || /--mount=\S*type=bind/.test(lines)) return ['.'];
  return [...lines.matchAll(/^\s*(?:COPY|ADD)\s+((?:--\S+\s+)*)(.+)/gim)].flatMap(([, flags, rest]) => {
    if (flags!.includes('--from=')) return [];
    const words = rest!.startsWith('[')
      ? [...rest!.matchAll(/"([^"]*)"/g)].map(([, word]) => word!)
      : rest!.match(/\S+/g)!;
    return words.slice(0, -1).map((source) => (source.includes('$') ? '.' : source));
  });
}

/** Each build follows those whose images it refers to. */
export function buildsOf(services: readonly (readonly [string, BuildingService])[]): Build[] {
  const all = services.flatMap(([service, { image, build }]) => {
    if (build === undefined) return [];
    const { context = '.', args = {} } = build;
    const dockerfile = resolve(context, build.dockerfile ?? 'Dockerfile');
    const text = build.dockerfile_inline ?? readOrEmpty(dockerfile);
    const named = [...text.matchAll(/(?:^\s*FROM\s+(?:--\S+\s+)*|--from=|^\s*ARG\s+\w+=["']?)([^\s"']+)/gim)];
    const refersTo = [...named.map(([, name]) => name!), ...Object.values(args).map(String)].map(withTag);
    return [{ refersTo, build: { service, image, context, dockerfile, sources: sourcesIn(text) } }];
  });
  type Entry = (typeof all)[number];
  const basesOf = ({ refersTo, build: own }: Entry): Entry[] =>
    all.filter(
      ({ build: { image } }) => image !== undefined && image !== own.image && refersTo.includes(withTag(image)),
    );
  const ordered = new Set<Entry>();
  const visit = (entry: Entry, path: readonly Entry[]): void => {
    for (const base of basesOf(entry)) if (!path.includes(base)) visit(base, [...path, entry]);
    ordered.add(entry);
  };
  for (const entry of all) visit(entry, []);
  return [...ordered].map((entry) => {
    const { service, image } = entry.build;
    const runsIt = (other: BuildingService): boolean =>
      other.build === undefined && image !== undefined && withTag(other.image ?? '') === withTag(image);
    const users = services.filter(([name, other]) => name === service || runsIt(other)).map(([name]) => name);
    return { ...entry.build, users, isBase: all.some((other) => basesOf(other).includes(entry)) };
  });
}
