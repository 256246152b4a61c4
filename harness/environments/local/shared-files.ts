/** Local nodes share their files, so a file can carry data past a fault on their links. */
import type { HitObserver, Link, Miss } from '../../../nemesis/cluster.ts';
import { setting } from '../../support/settings.ts';
import type { FileUses, SharedFile } from '../tracer/file-uses.ts';

type LinkObserver = NonNullable<HitObserver['links']>;

const throughFile = ({ path, changer, reader }: SharedFile): Miss => ({
  kind: 'bypassed',
  what: `${reader} reads ${path}, which ${changer} changes, so data bypasses the links`,
  remedy: `give each node its own files in {{directory}}, or use ${setting('environment', 'docker')}; if the nodes share storage by design, list the faults on links in excludeFaults`,
});

/** Data can also pass through a third node, so it is enough that one end of a link shares a file. */
const avoids = ({ changer, reader }: SharedFile, links: readonly Link[]): boolean =>
  links.some(({ from, to }) => [changer, reader].some((node) => node === from || node === to));

/** Adds the check for shared files to another observer. */
export const withSharedFiles =
  (observe: LinkObserver, uses: Pick<FileUses, 'flush' | 'shared'>): LinkObserver =>
  async (links, effect) => {
    const check = await observe(links, effect);
    return async () => {
      await uses.flush();
      const file = uses.shared.find((one) => avoids(one, links));
      return file === undefined ? check() : throughFile(file);
    };
  };
