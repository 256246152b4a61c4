import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { files } from '../../store/names.ts';
import { readReproduction } from '../../store/reproduction.ts';
import { readViolationRecord } from '../../store/violation-record.ts';
import type { IssueFacts } from '../data/issue-facts.ts';

const searchedBytes = 32 * 1024;
const maxVersionLines = 3;
const maxLineLength = 300;
const versionNumber = /version\b[^\n\d]{0,30}?(\d+(?:\.\d+)+|\d{4}-\d\d-\d\d)/i;

/** Reads the files that only the text for an issue needs. Adds to `problems` if one is unreadable. */
export async function readIssueFacts(
  directory: string,
  nodes: readonly string[],
  problems: string[],
): Promise<Pick<IssueFacts, 'record' | 'reproduction' | 'versionLines'>> {
  const read = await readViolationRecord(directory);
  if (!read.ok && !read.missing) problems.push(`${files.violation} cannot be read: ${read.problem}`);
  const reproduction = await readReproduction(directory).catch((error: Error) => void problems.push(error.message));
  return {
    ...(read.ok && { record: read.record }),
    ...(reproduction && { reproduction }),
    // Without the record, the logs may contain secrets.
    versionLines: read.ok ? await versionLinesOf(directory, nodes) : [],
  };
}

/** Most servers log their version when they start. Running a program with a guessed option could do anything. */
async function versionLinesOf(directory: string, nodes: readonly string[]): Promise<string[]> {
  const byVersion = new Map<string, string>();
  for (const node of nodes)
    for (const line of stripVTControlCharacters(await headOf(join(directory, files.nodeLog(node)))).split('\n')) {
      const found = versionNumber.exec(line);
      if (found === null || byVersion.has(found[1]!)) continue;
      const from = line.length <= maxLineLength ? 0 : Math.max(0, found.index - maxLineLength / 3);
      byVersion.set(found[1]!, `${node}: ${line.slice(from, from + maxLineLength).trim()}`);
    }
  return [...byVersion.values()].slice(0, maxVersionLines);
}

async function headOf(path: string): Promise<string> {
  const file = await open(path).catch(() => undefined);
  if (file === undefined) return '';
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(searchedBytes));
    return buffer.toString('utf8', 0, bytesRead);
  } finally {
    await file.close();
  }
}
