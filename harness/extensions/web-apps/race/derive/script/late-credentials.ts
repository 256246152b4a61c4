/** A request is written before its statements show that one of its values is a credential. */
import type { RaceClient, RaceEntry, RequestEntry } from '../../../system/race.ts';
import { Credentials } from './credentials.ts';

/** Skips the templates. These characters need no encoding in a URL, a form or JSON. */
const word = /\{\{.*?\}\}|(?<![%\\])\b[\w.~-]{8,}/gs;

/** Replaces each value that the reports hide by a reference to a secret. */
export function withoutLateCredentials(entry: RaceEntry, client: RaceClient): RaceEntry {
  const credentials = new Credentials(client);
  function inWord(text: string): string {
    const isHidden = !text.startsWith('{{') && client.redactor.text(text) === '***';
    const expression = isHidden ? credentials.expressionFor(text, '', 'credential') : undefined;
    return expression === undefined ? text : `{{${expression}}}`;
  }
  const inRequest = ({ path, headers, body, form, text, ...rest }: RequestEntry): RequestEntry => ({
    ...rest,
    ...JSON.parse(JSON.stringify({ path, headers, body, form, text }), (_, value) =>
      typeof value === 'string' ? value.replaceAll(word, inWord) : value,
    ),
  });
  const { setup, concurrent, reads } = entry;
  return {
    ...entry,
    ...(setup && { setup: setup.map(inRequest) }),
    concurrent: concurrent.map(inRequest),
    ...(reads && { reads: reads.map(inRequest) }),
  };
}
