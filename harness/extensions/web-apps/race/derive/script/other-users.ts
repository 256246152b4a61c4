/** Adds to a script the copies of its requests that another user sends. They are raced, but are no part of the replay. */
import type { RaceClient } from '../../../system/race.ts';
import { isSafeMethod, type RecordedExchange } from '../record/recording.ts';
import type { SurveyedRequest } from '../replay/survey.ts';
import { routeOf } from './routes.ts';
import { type ScriptedRequest, scriptOf } from './script.ts';
import { Sessions } from './sessions.ts';

/** Each route gets at most one copy. */
export function scriptWithCopies(
  exchanges: readonly RecordedExchange[],
  client: RaceClient,
): Record<'script' | 'copies', ScriptedRequest[]> {
  const sessions = new Sessions(exchanges);
  const own = exchanges.filter(({ setupName }) => setupName === undefined);
  const writing = own.filter(({ request, response }) => !isSafeMethod(request.method) && response.status < 400);
  const copied = [...Map.groupBy(writing, ({ request }) => routeOf(request)).values()].flatMap(([first]) => {
    const copy = sessions.asAnotherUser(first!);
    return copy === undefined ? [] : [{ copy, of: own.indexOf(first!) }];
  });
  const script = scriptOf([...exchanges, ...copied.map(({ copy }) => copy)], client);
  const copies = script.splice(own.length).map((request, at) => ({ ...request, copyOf: copied[at]!.of }));
  return { script, copies };
}

/** A copy is assumed to send the statements of its original. */
export function surveyedCopies(
  script: readonly SurveyedRequest[],
  copies: readonly ScriptedRequest[],
): SurveyedRequest[] {
  return copies.map(({ entry, needs, copyOf }) => {
    const logins = [...script.keys()].filter(
      (at) => script[at]!.setsCookies && script[at]!.entry.client === entry.client,
    );
    return { ...script[copyOf!]!, entry, needs, copyOf: copyOf!, cookiesFrom: logins.slice(0, 2) };
  });
}
