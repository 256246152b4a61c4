/** Finds where the replay of a recording did something other than the recording, so that it tested something else. */
import { fieldsIn } from '../../../../../../system-under-test/contract/json.ts';
import type { RaceAnswer } from '../../../system/race.ts';
import { looksGenerated } from '../script/carried-values.ts';
import { hasErrors, type ScriptedRequest } from '../script/script.ts';

export function isSameResponse(recorded: ScriptedRequest['recorded'], { status, kind, body }: RaceAnswer): boolean {
  if (status !== recorded.status) return recorded.status === 304 && kind === 'ok';
  // A form redirects after a success, but also to a login, or back to itself.
  if (recorded.redirect !== undefined) return isSamePage(recorded.redirect, String(fieldsIn(body).location));
  return recorded.hasErrors || !hasErrors(body);
}

function isSamePage(recorded: string, replayed: string): boolean {
  const before = partsOf(recorded);
  const now = partsOf(replayed);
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
