import { stripVTControlCharacters } from 'node:util';
import type Docker from 'dockerode';

/**
 * Waits for a pull or build to finish. The engine reports failure as a line of the stream, which becomes a rejection.
 */
export function followProgress(docker: Docker, stream: NodeJS.ReadableStream): Promise<void> {
  return new Promise((resolve, reject) => {
    docker.modem.followProgress(stream, (streamError, lines: readonly ProgressLine[]) => {
      const failure = failureIn(lines);
      if (streamError) reject(streamError);
      else if (failure !== undefined) reject(new Error(failure));
      else resolve();
    });
  });
}

interface ProgressLine {
  readonly stream?: string;
  readonly errorDetail?: { readonly message?: string };
  /** Deprecated since version 1.48 of the Engine API. */
  readonly error?: string;
}

const quotedLines = 6;

export function failureIn(lines: readonly ProgressLine[]): string | undefined {
  const failure = lines.map(({ errorDetail, error }) => errorDetail?.message ?? error).find(Boolean);
  return failure && withOutput(failure, lines.map(({ stream = '' }) => stream).join(''));
}

export function withOutput(failure: string, output: string): string {
  const tail = stripVTControlCharacters(output).trim().split(/\n+/).slice(-quotedLines).join(' | ');
  return `${failure}${tail && `; its output ends with: ${tail}`}`.replaceAll(/\s+/g, ' ').trim();
}

const progressIntervalMs = 10_000;

/** Prints a progress line every ten seconds until `work` settles. */
export async function withProgress<T>(activity: string, notify: (line: string) => void, work: Promise<T>): Promise<T> {
  const startMs = performance.now();
  const timer = setInterval(
    () => notify(`still ${activity}: ${Math.round((performance.now() - startMs) / 1000)} s`),
    progressIntervalMs,
  );
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}
