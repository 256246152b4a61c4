/** Compiles requests and races while the system runs, with the same code as those of its definition. */

import { Compiler, namesInTemplates } from '../../../../system-under-test/define/compiler.ts';
import type { AppResponse } from '../../../../system-under-test/define/setup/definition.ts';
import { encode, type Http } from '../../../../system-under-test/define/setup/http-session.ts';
import type { RunScope } from '../../../../system-under-test/define/setup/request-template.ts';
import { parse, type Source } from '../../../../system-under-test/define/source.ts';
import { answerTo, compileRace, type SharedParts } from './compile-race.ts';
import { raceWithFunctions } from './fields.ts';
import type { HttpExchange, RaceClient } from './race.ts';
import { type Attempt, type CompiledRequest, compileLoadRequest } from './requests.ts';

const source: Source = {
  placeOf: () => 'the recording',
  error: (field, what) => new Error(`${field.join('.')}: ${what}`),
};

const sampledRounds = 4;

export function raceClient(
  shared: SharedParts,
  load: readonly CompiledRequest[],
  newScope: () => RunScope,
): RaceClient {
  const compiler = new Compiler(source, ['options', 'secrets']);
  const { globals, redaction } = newScope();
  const secrets = { ...(globals.secrets as RaceClient['secrets']) };
  const emptyScope = (): RunScope => ({ ...newScope(), redaction, globals: { ...globals, secrets } });
  const valid = (entry: unknown) => parse(source, raceWithFunctions, entry);
  const namesIn = (entry: unknown) => ({ ...shared.names, setup: namesInTemplates(entry), requests: [] });
  let scope = emptyScope();

  return {
    redactor: redaction,
    secrets,
    addSecret(name, value) {
      secrets[name] = value;
      redaction.hide(value);
    },
    begin(http) {
      scope = emptyScope();
      return shared.setUp(scope, http);
    },
    forget() {
      scope = emptyScope();
    },
    sample: (http) => sample(load, scope, http),
    async send(entry, http) {
      const { session, responses } = scope;
      const given = { ...valid({ concurrent: [entry] }).concurrent[0]!, weight: 1 };
      const before = session.cookiesOf(entry.client);
      const answer = await answerTo(
        compileLoadRequest(compiler, '', given, namesIn(entry)),
        0,
        scope,
        http,
        (response) => {
          redaction.learnFromExchange(response);
          if (entry.name !== undefined) responses.setup[entry.name] = response;
        },
      );
      const after = session.cookiesOf(entry.client);
      return { ...answer, cookies: Object.keys(after).filter((name) => after[name] !== before[name]) };
    },
    continuedRace(name, entry) {
      const parts = { ...shared, names: namesIn([entry.concurrent, entry.reads ?? []]), setUp: async () => undefined };
      return compileRace(compiler, name, valid(entry), parts)(() => scope);
    },
    race: (name, entry) => compileRace(compiler, name, valid(entry), shared)(emptyScope),
  };
}

/** Each request is sent twice in a row with mostly the same random values, so that the two use the same data. */
async function sample(load: readonly CompiledRequest[], scope: RunScope, http: Http): Promise<HttpExchange[]> {
  const sent = Object.entries(scope.responses.setup).map(([name, response]) => exchangeOf(response, name));
  const ordered = new Map<string, CompiledRequest>();
  while (ordered.size < load.length)
    for (const request of load)
      if (request.needs.every((name) => ordered.has(name))) ordered.set(request.name, request);
  for (let group = 0; group < sampledRounds; group++)
    for (const request of [...ordered.values()].flatMap((one) => [one, one])) {
      const seed = sent.length;
      const attempt: Attempt = { exchanges: [] };
      const response = await request
        .prepare(scope, { seed, group })
        .then((prepared) => prepared.send(http, attempt))
        .catch(() => undefined);
      sent.push(...(request.isFunction || !response ? attempt.exchanges : [response]).map((one) => exchangeOf(one)));
      if (response && (await request.classify(response, scope.globals)).kind === 'ok')
        scope.responses.addSuccess(request.name, seed, response);
    }
  const failing = load.find(({ name }) => !scope.responses.hasSucceeded(name));
  if (failing !== undefined)
    throw new Error(
      `${failing.place}: the request did not succeed in ${2 * sampledRounds} attempts; faultline run shows its responses`,
    );
  return sent;
}

const exchangeOf = ({ request, status, headers, body }: AppResponse, setupName?: string): HttpExchange => ({
  request: encode(request),
  response: { status, headers, body },
  client: request.client,
  setupName,
});
