import type Docker from 'dockerode';

/**
 * Waits for a pull or build to finish. The engine reports failure as a line of the stream, which becomes a rejection.
 */
export function followProgress(docker: Docker, stream: NodeJS.ReadableStream): Promise<void> {
  return new Promise((resolve, reject) => {
    docker.modem.followProgress(stream, (streamError, lines: readonly { readonly error?: string }[]) => {
      const failure = lines.find(({ error }) => error !== undefined)?.error;
      if (streamError) reject(streamError);
      else if (failure !== undefined) reject(new Error(failure.replaceAll(/\s+/g, ' ').trim()));
      else resolve();
    });
  });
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
