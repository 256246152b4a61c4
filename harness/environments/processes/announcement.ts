/** A node without fixed ports announces them as JSON on the first line of its output. */
import type { ChildProcess } from 'node:child_process';
import type { Readable } from 'node:stream';
import type { Announcement } from '../../../system-under-test/contract/nodes.ts';
import { oneLine } from '../../support/terminal.ts';
import { describeExit } from './child.ts';

/** On an idle host, a node needs about 100 ms. */
const announcementTimeoutMs = 15_000;
const maxAnnouncementLength = 64 * 1024;

/** Rejects with the error that `errorOf` makes of the reason, if the process exits, times out or prints something else. */
export function readAnnouncement(child: ChildProcess, errorOf: (why: string) => Error): Promise<Announcement> {
  return new Promise((resolve, reject) => {
    const fail = (why: string): void => {
      clearTimeout(timer);
      reject(errorOf(why));
    };
    const timer = setTimeout(() => fail(`no announcement within ${announcementTimeoutMs} ms`), announcementTimeoutMs);
    child.once('exit', () => fail(`it terminated with ${describeExit(child)}`));
    child.once('error', (error) => fail(error.message));
    if (child.stdout === null) return fail('it has no standard output');
    onFirstLine(child.stdout, (line) => {
      clearTimeout(timer);
      const announcement = parse(line);
      if (announcement === undefined)
        fail(`expected its ports as JSON on the first line of output, got: ${oneLine(line.slice(0, 200))}`);
      else resolve(announcement);
    });
  });
}

/** Later output is discarded, so that the node neither blocks on the pipe nor fills the memory of the harness. */
function onFirstLine(output: Readable, listener: (line: string) => void): void {
  let text = '';
  const collect = (chunk: string): void => {
    text += chunk;
    if (!chunk.includes('\n') && text.length <= maxAnnouncementLength) return;
    output.off('data', collect).resume();
    listener(text.split('\n', 1)[0]!);
  };
  output.setEncoding('utf8').on('data', collect);
}

function parse(line: string): Announcement | undefined {
  try {
    const value = JSON.parse(line) as Partial<Announcement> | null;
    const ports = [value?.clientPort, value?.peerPort];
    return value?.event === 'listening' && ports.every(Number.isInteger) ? (value as Announcement) : undefined;
  } catch {
    return undefined;
  }
}
