import { defined } from '../../contract/defined.ts';
import type { HookName } from '../../contract/external.ts';
import type { HttpRequest, HttpResponse } from '../../contract/http.ts';
import type { Json } from '../../contract/json.ts';
import type { Origin } from '../../contract/operation.ts';
import type { Expression, RequestTemplate, StatusTemplate } from '../common-fields.ts';
import {
  type Compiler,
  type Context,
  EvaluationError,
  type Program,
  program,
  readsFieldsOf,
  responseNames,
} from '../compiler.ts';
import { requireIdentified } from '../identified-operations.ts';
import { formOf, isQuery, type OperationName, ownArguments } from '../operation-forms.ts';
import { hasRuleFor } from '../redirects.ts';
import type { Field } from '../source.ts';
import { compileStatusReader, type StatusReader } from '../status.ts';
import { type CompiledWatch, compileWatch } from './compiled-watch.ts';
import type { Rule, Step, SystemFile } from './format.ts';
import type { LocatedYaml } from './located-yaml.ts';
import { conditionalOperations, versionedOperations } from './versions.ts';

export interface CompiledStep {
  readonly request: Program<HttpRequest>;
  readonly rules: Rules;
  readonly harmless: boolean;
  /** Whether `again` may send it once more after it has succeeded. */
  readonly isRepeatable: boolean;
  /** Whether one of its rules uses `$number`. */
  readonly convertsNumbers: boolean;
  readonly places: Omit<Origin, 'rule' | 'status'>;
}

interface Rules {
  readonly read: Program<Reading>;
  /** Whether the first matching rule is about this response, rather than a catch-all. */
  handle(response: HttpResponse, known: Context): Promise<boolean>;
  /** Returns the location of the rule whose evaluation failed. */
  blame(error: unknown): string | undefined;
}

/** A rule's interpretation of a response. `place` is the rule's location. */
export type Reading =
  | {
      readonly outcome: 'ok' | 'failed' | 'unknown' | 'again';
      readonly value?: Json;
      /** Absent if the rule has no `version`, and null if that has no value. */
      readonly version?: Json;
      readonly place: string;
      /** True if the result reads fields of the body, which a non-JSON body does not have. */
      readonly needsFields: boolean;
      readonly hasCondition?: boolean;
      /**
       * True if this or an earlier condition, or a value passed to the next request, reads fields of the body. The
       * interpretation may then be wrong if the body is missing.
       */
      readonly hangsOnBody: boolean;
    }
  | {
      readonly outcome: 'next';
      readonly value: Readonly<Record<string, Json>>;
      readonly place: string;
      readonly hangsOnBody: boolean;
    }
  | undefined;

/** The compiled expressions of the fields that only system files have. */
export interface CompiledFile {
  readonly hooks: Readonly<Partial<Record<HookName, Program<Json>>>>;
  /** Program and arguments of a client. */
  readonly clients: Program<Json> | undefined;
  readonly headers: Program<Readonly<Record<string, string>>>;
  readonly status: { readonly request: Program<HttpRequest>; readonly read: StatusReader };
  readonly clock: { readonly request: Program<HttpRequest>; readonly milliseconds: Program<unknown> } | undefined;
  readonly operations: ReadonlyMap<OperationName, readonly CompiledStep[]>;
  readonly watch: CompiledWatch | undefined;
  readonly ownOperations: ReadonlyMap<string, readonly CompiledStep[]>;
}

export function readsVersions({ operations }: SystemFile): boolean {
  const { read = [] } = operations as { readonly read?: Step | readonly Step[] };
  return [read].flat().some(({ answers }) => answers.some(({ version }) => version !== undefined));
}

const hasSafeMethod = ({ request }: Step): boolean => ['GET', 'HEAD'].includes(request.method);

/** Some APIs also write with GET, so the method shows a read only beside a write with another method. */
const readsByMethod = (step: Step, all: readonly Step[]): boolean =>
  hasSafeMethod(step) && all.some((other) => !hasSafeMethod(other) && !other.harmless);

const anyResponse: StatusTemplate = { request: { method: 'GET', path: '/' }, ready: true };

/** @throws FileError for the first invalid expression */
export function compileFile(yaml: LocatedYaml, declared: SystemFile, compiler: Compiler): CompiledFile {
  const requestAt = (field: Field, given: RequestTemplate, known: readonly string[]): Program<HttpRequest> =>
    compiler.request(field, given, known, declared.headers);
  const { status = anyResponse, clock } = declared;
  const { 'feed-watch': watch, ...operations } = declared.operations;
  // Before the templates, in which a misspelled name would only show as an unknown `requestId`.
  if (declared.clients === undefined)
    requireIdentified(declared.requestIds, Object.keys({ ...operations, ...declared.ownOperations }), yaml);
  const readStatus = compileStatusReader(['status'], status, compiler);
  return {
    hooks: Object.fromEntries(
      Object.entries(declared.external?.hooks ?? {}).flatMap(([name, command]) => {
        const onLink = ['cut', 'heal', 'probe'].includes(name);
        const known = onLink ? ['from', 'fromHost', 'to', 'toHost'] : ['node', 'host'];
        return command === undefined ? [] : [[name, compiler.template(['external', 'hooks', name], command, known)]];
      }),
    ),
    clients: declared.clients && compiler.template(['clients', 'command'], declared.clients.command, []),
    headers: compiler.template(['headers'], declared.headers, []) as Program<unknown> as CompiledFile['headers'],
    status: {
      request: requestAt(['status', 'request'], status.request, ['node']),
      read: readStatus,
    },
    clock: clock && {
      request: requestAt(['clock', 'request'], clock.request, []),
      milliseconds: compiler.onResponse(['clock', 'milliseconds'], clock.milliseconds),
    },
    operations: new Map(
      Object.entries(operations).map(([name, given]) => [
        name as OperationName,
        stepsOf(['operations', name], argumentNames(name as OperationName), given as Step | readonly Step[]),
      ]),
    ),
    watch: watch && compileWatch(yaml, compiler, requestAt, watch),
    ownOperations: new Map(
      Object.entries(declared.ownOperations).map(([name, given]) => [
        name,
        stepsOf(['ownOperations', name], ownArguments, given),
      ]),
    ),
  };

  function argumentNames(name: OperationName): readonly string[] {
    const hasVersion = conditionalOperations.includes(name) && readsVersions(declared);
    return [...formOf(name).arguments, ...(hasVersion ? ['version'] : [])];
  }

  /** Compiles the field of a `Reading`. */
  function versionAt(field: Field, version: Expression, outcome: string, known: readonly string[]): string {
    const at = [...field, 'version'];
    if (outcome !== 'ok' || field[0] !== 'operations' || !versionedOperations.includes(String(field[1])))
      throw yaml.error(at, `expected 'version' only beside 'ok', in ${versionedOperations.join(', ')}`);
    if (!readsVersions(declared)) throw yaml.error(at, "the rule of 'read' for an existing key needs a 'version' too");
    return `"version": ${compiler.source(at, version, known)} ?? null, `;
  }

  function stepsOf(field: Field, names: readonly string[], given: Step | readonly Step[]): readonly CompiledStep[] {
    const hasId = declared.requestIds?.operations?.includes(String(field[1])) === true;
    // Otherwise each repetition would be a new request, and look like a bug of the system.
    if (hasId && ![given].flat().some(({ request }) => /\brequestId\b/.test(JSON.stringify(request))))
      throw yaml.error(field, "this operation is listed in 'requestIds', so its request must use {{requestId}}");
    const onlyReads = field[0] === 'operations' && isQuery(field[1] as OperationName);
    const known = [...names, ...(hasId ? ['requestId'] : [])];
    return (Array.isArray(given) ? (given as readonly Step[]) : [given as Step]).map((step, at, all) => {
      const where = Array.isArray(given) ? [...field, at] : field;
      const compiled = {
        request: requestAt([...where, 'request'], step.request, known),
        rules: rulesAt(where, step.answers, [...known, ...responseNames]),
        harmless: step.harmless,
        isRepeatable: step.harmless || onlyReads || readsByMethod(step, all),
        convertsNumbers: JSON.stringify([step.answers, declared.answers]).includes('$number'),
        places: {
          path: yaml.placeOf([...where, 'request', 'path']),
          body: yaml.placeOf([...where, 'request', step.request.text === undefined ? 'body' : 'text']),
        },
      };
      for (const [place, { next }] of step.answers.entries()) {
        if (next !== undefined && at === all.length - 1)
          throw yaml.error([...where, 'answers', place, 'next'], 'there is no next request');
        known.push(...Object.keys(next ?? {}));
      }
      return compiled;
    });
  }

  function rulesAt(where: Field, own: readonly Rule[], known: readonly string[]): Rules {
    const rules = [
      ...own.map((rule, at) => ({ rule, field: [...where, 'answers', at], known })),
      ...declared.answers.map((rule, at) => ({ rule, field: ['answers', at], known: responseNames })),
    ];
    const fields = rules.map(({ field }) => field);
    const firstOnBody = rules.findIndex(({ rule: { when = true } }) => readsFieldsOf(when, 'body'));
    const passesBodyOn = ({ next = {} }: Rule): boolean =>
      Object.values(next).some((given) => readsFieldsOf(given, 'body'));
    const claims = rules.map(({ rule, field, known }, at) =>
      ruleAt(field, rule, known, (firstOnBody !== -1 && at >= firstOnBody) || passesBodyOn(rule)),
    );
    const conditions = rules.map(({ rule: { when = true }, field, known }) =>
      compiler.source([...field, 'when'], when, known),
    );
    // Most systems never redirect, so these are compiled on demand.
    let programs: readonly Program<unknown>[] | undefined;
    return {
      async handle(response, variables) {
        programs ??= conditions.map((source) => program(`$boolean(${source})`));
        return hasRuleFor(response, programs, variables);
      },
      read: program(`${claims.join(' ')} null`) as Program<Reading>,
      blame(error) {
        if (!(error instanceof EvaluationError)) return undefined;
        let end = 0;
        const at = claims.findIndex((claim) => {
          end += claim.length + 1;
          return error.position < end;
        });
        return at === -1 ? undefined : yaml.placeOf(fields[at]!);
      },
    };
  }

  /** Compiles a rule to `condition ? result :`, a JSONata prefix that the next rule completes. */
  function ruleAt(
    field: Field,
    { when = true, version, ...outcomes }: Rule,
    known: readonly string[],
    hangsOnBody: boolean,
  ): string {
    const [outcome, given] = defined(
      Object.entries(outcomes).find(([, value]) => value !== undefined),
      'the schema requires an outcome in every rule',
    );
    const at = [...field, outcome];
    const value =
      outcome === 'next'
        ? `{${Object.entries(given as Rule['next'] & {})
            .map(([name, one]) => `${JSON.stringify(name)}: ${compiler.source([...at, name], one, known)}`)
            .join(', ')}}`
        : compiler.source(at, given as string, known);
    const needsFields = outcome === 'ok' && readsFieldsOf(given as Expression, 'body');
    const place = JSON.stringify(yaml.placeOf(at));
    const versionField = version === undefined ? '' : versionAt(field, version, outcome, known);
    const reading = `{${versionField}"outcome": "${outcome}", "value": ${value}, "place": ${place}, "needsFields": ${needsFields}, "hasCondition": ${when !== true}, "hangsOnBody": ${hangsOnBody}}`;
    return `${compiler.source([...field, 'when'], when, known)} ? ${reading} :`;
  }
}
