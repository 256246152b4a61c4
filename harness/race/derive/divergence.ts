/** Finds where the replay of a recording did something other than the recording, so that it tested something else. */
import { fieldsIn } from '../../../system-under-test/contract/json.ts';
import type { RaceAnswer } from '../../../system-under-test/contract/race.ts';
import { looksGenerated } from './carried-values.ts';
import { isSafeMethod, type Recording } from './recording.ts';
import { hasErrors, type ScriptedRequest } from './script.ts';

export function isSameResponse(recorded: ScriptedRequest['recorded'], { status, kind, body }: RaceAnswer): boolean {
  if (status !== recorded.status) return recorded.status === 304 && kind === 'ok';
  // A form redirects after a success, but also to a login, or back to itself.
  if (recorded.redirect !== undefined) return isSamePage(recorded.redirect, String(fieldsIn(body).location));
  return recorded.hasErrors || !hasErrors(body);
}

function isSamePage(recorded: string, replayed: string): boolean {
  const [before, now] = [partsOf(recorded), partsOf(replayed)];
  return (
    before.length === now.length &&
    before.every(
      (part, at) =>
        part === now[at] ||
        [part, now[at]!].every(mayBeId) ||
        (at > 0 && at < before.indexOf('?') && areSlugs(part, now[at]!)),
    )
  );
}

/** The segments of the path, and the names in the query. */
function partsOf(location: string): string[] {
  const [path, query] = location.replaceAll(/^(\w+:)?\/\/[^/?#]*|#.*/g, '').split(/\?(.*)/s);
  return [...path!.split('/').filter(Boolean), '?', ...[...new URLSearchParams(query).keys()].sort()];
}

const mayBeId = (part: string): boolean =>
  /\d|[A-Z][a-z]?[A-Z]|^[a-z].*[A-Z]|[A-Z]$/.test(part) || looksGenerated(part);

/** A random slug may have only letters, but its length is constant. */
const areSlugs = (a: string, b: string): boolean =>
  a.length === b.length && a.length >= 5 && !/(log|sign).?in|error/i.test(b);

interface Replayed extends Pick<ScriptedRequest, 'entry' | 'route' | 'recorded'> {
  readonly failure: string | undefined;
  /** The shapes of its writing statements. */
  readonly written: ReadonlySet<string>;
}

/**
 * Looks for writing statements that only the recording had. A request has failed if it was running at the time, and now
 * writes nothing. The `others` may be from a timer, or from a request that is not replayed.
 */
export function withMissingWrites<Request extends Replayed>(
  replay: readonly Request[],
  recorded: Recording['writes'],
): { script: Request[]; others: string[] } {
  const repeated = new Set(replay.flatMap(({ written }) => [...written]));
  const script = [...replay];
  const others: string[] = [];
  for (const [shape, at] of recorded) {
    const request = replay[at];
    if (repeated.has(shape) || request?.failure !== undefined) continue;
    if (request?.written.size === 0 && request.recorded.status < 400 && !isSafeMethod(request.entry.method))
      script[at] = { ...request, failure: 'it wrote in the recording, but not in the replay' };
    else others.push(`${at === 0 ? 'at the start' : `after ${replay[at - 1]!.route}`}: ${shape}`);
  }
  return { script, others };
}
