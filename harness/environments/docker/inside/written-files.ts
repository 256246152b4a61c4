// Not execa: this runs in a container without node_modules.
import { execFile } from 'node:child_process';
import { backupDirectory } from '../host.ts';

/** The counters of a JVM, the tracer's shared memory, and Node's compile cache. */
const notData = ['/tmp/hsperfdata_*', '/tmp/faultline-clocks-*', '/var/cache/node/*'];
/** Large, and not writable for a node. */
const skipped = ['/usr', '/faultline', backupDirectory];

/** The files that this user has written since `sinceMs`, on the file system of `root`. */
export function writtenFiles(root: string, uid: number, sinceMs: number): Promise<string[]> {
  const pruned = [...skipped, ...notData].flatMap((path) => ['-path', path, '-prune', '-o']);
  const tests = ['-type', 'f', '-uid', String(uid), '-newermt', `@${sinceMs / 1000}`];
  return new Promise((resolve) => {
    // find also fails if a file disappears during the search.
    execFile('find', [root, '-xdev', ...pruned, ...tests, '-print'], (_, stdout) =>
      resolve(stdout.split('\n').filter((path) => path !== '')),
    );
  });
}
