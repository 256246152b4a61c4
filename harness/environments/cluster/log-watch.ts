/** Searches the nodes' output while it is written, for faults that wait for a line. */

import { closeSync, openSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { compilePattern } from '../../../nemesis/fault-list.ts';
import type { LogLine, Logs } from '../../../nemesis/trigger.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { excerptAround } from '../../support/excerpt.ts';
import { sleep, type Time } from '../../support/time.ts';
import { rawPathOf } from './log-capture.ts';
import { maxLineLength, maxQuotedLength, plainLine, withoutSecrets } from './log-errors.ts';
import { chunksOf } from './log-limit.ts';
import { logSize } from './node-log.ts';

/** Passes on what a node logs from now on, in pieces, until the signal aborts. */
export type FollowLog = (node: string, onText: (text: string) => void, signal: AbortSignal) => void;

export function watchedLogs(nodes: readonly string[], follow: FollowLog, system: Pick<System, 'redact'>): Logs {
  return {
    follow(onLine, signal) {
      for (const node of nodes)
        follow(
          node,
          byLine((line) => onLine(node, line)),
          signal,
        );
    },

    async nextMatch(pattern, signal) {
      const expression = compilePattern(pattern);
      if (typeof expression === 'string') throw new Error(`invalid trigger ${pattern}: ${expression}`);
      if (signal.aborted) return undefined;
      const over = new AbortController();
      return new Promise<LogLine | undefined>((resolve) => {
        const finish = (found?: LogLine): void => {
          over.abort('done');
          resolve(found);
        };
        signal.addEventListener('abort', () => finish(), { signal: over.signal });
        for (const node of nodes) {
          const search = (line: string): void => {
            if (over.signal.aborted || !expression.test(line)) return;
            finish({ node, line: excerptAround(withoutSecrets(line, system), expression, maxQuotedLength) });
          };
          follow(node, byLine(search), over.signal);
        }
      });
    },
  };
}

function byLine(onLine: (line: string) => void): (text: string) => void {
  let partialLine = '';
  return (text) => {
    const lines = (partialLine + text).split('\n');
    partialLine = lines.pop()!.slice(0, maxLineLength);
    for (const line of lines) onLine(plainLine(line));
  };
}

/** Change notifications get lost on some file systems, and a poll of an unchanged file is one system call. */
const pollIntervalMs = 1;
/** Per poll, so that a flood of output does not block the event loop that orders the history. */
const maxReadBytes = 256 * 1024;

/** Follows the log files to which the nodes, or their environment, append. */
export const followFiles =
  (pathOf: (node: string) => string, time: Time): FollowLog =>
  async (node, onText, signal) => {
    const path = pathOf(node);
    const decoder = new StringDecoder();
    for (let offset = logSize(path); !signal.aborted; await sleep(time, pollIntervalMs, signal)) {
      const size = logSize(path);
      // A log that has reached its size limit shrinks.
      offset = Math.min(offset, size);
      if (offset === size) continue;
      const bytes = readFrom(path, offset, Math.min(size - offset, maxReadBytes));
      offset += bytes.length;
      onText(decoder.write(bytes));
    }
  };

/** After an error, such as a lack of file descriptors, the next poll tries again. */
function readFrom(path: string, offset: number, length: number): Buffer {
  let file: number | undefined;
  try {
    file = openSync(rawPathOf(path), 'r');
    return Buffer.concat([...chunksOf(file, offset, length)]);
  } catch {
    return Buffer.alloc(0);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
