/** Derives the expressions of a system file that distinguish the responses of a leader from those of its followers. */
import type { HttpResponse } from '../../../system-under-test/contract/http.ts';
import { isList, type Json } from '../../../system-under-test/contract/json.ts';

export interface Condition {
  readonly expression: string;
  holds(response: HttpResponse): boolean;
}

interface Candidate extends Condition {
  /** The part of the response that it tests, for ranking. */
  readonly subject: string;
}

const aboutLeaders = /lead|primary|master|follower|standby|secondary|replica|read.?only/i;
const maxPhraseLength = 60;

/**
 * A condition that holds for all `rejections` and for none of the `served` responses. It is as narrow as the evidence
 * allows, because a server may use the same status for an error after which a write can still take effect.
 */
export function rejectionCondition(
  rejections: readonly HttpResponse[],
  served: readonly HttpResponse[],
): Condition | undefined {
  const [first] = rejections as [HttpResponse];
  const status: Condition = { expression: `status = ${first.status}`, holds: (one) => one.status === first.status };
  const parts = [...phrasesIn(first), ...valuesIn(first)];
  // A message identifies an error better than a field that names the leader, which other errors may also have.
  const ranked = [...parts.filter(isAboutLeaders), ...parts, ...namesIn(first).filter(isAboutLeaders)];
  const narrowed = ranked.map(
    (part): Condition => ({
      expression: `${status.expression} and ${part.expression}`,
      holds: (one) => status.holds(one) && part.holds(one),
    }),
  );
  return [...narrowed, status].find(({ holds }) => rejections.every(holds) && !served.some(holds));
}

/** A condition for any error in a response that has the status of a success: a field that only errors have. */
export const errorCondition = (
  errors: readonly HttpResponse[],
  served: readonly HttpResponse[],
): Condition | undefined =>
  namesIn(errors[0]!).find(
    ({ subject, holds }) => /^body.*(err|fail|message)/i.test(subject) && errors.every(holds) && !served.some(holds),
  );

/** An expression for `leads`, from the status responses. */
export function leadsCondition(leader: HttpResponse, followers: readonly HttpResponse[]): Condition | undefined {
  const fields = fieldsOf(leader);
  const equalFields = fields.flatMap(([path, value]) =>
    fields
      .filter(([other, same]) => same === value && other !== path && aboutLeaders.test(path))
      .map(
        ([other]): Condition => ({
          expression: `${path} = ${other}`,
          holds: (one) => valueAt(one, path) === valueAt(one, other),
        }),
      ),
  );
  const roles = valuesIn(leader).filter((one) => isAboutLeaders(one) && !/ = -?\d/.test(one.expression));
  return [...roles, ...equalFields].find(({ holds }) => !followers.some(holds));
}

const isAboutLeaders = ({ subject }: Candidate): boolean => aboutLeaders.test(subject);

/** Words with digits or punctuation may be keys, addresses or names of nodes, which vary. */
const phrasesOf = (text: string): string[] =>
  (text.match(/(?<![\w./:-])[a-z_]+(?:[ -][a-z_]+)*(?![\w/-]|[.:]\w)/gi) ?? []).filter(({ length }) => length > 3);

/** Comparisons with the fields whose values seem constant: messages, flags and error codes. */
function valuesIn(response: HttpResponse): Candidate[] {
  const isConstant = (path: string, value: Json): boolean =>
    typeof value === 'string'
      ? /^[a-z_ -]+$/i.test(value) && !/(leader|primary|master)_?(id|name|addr\w*|hint)?$/i.test(path)
      : typeof value === 'boolean' || (typeof value === 'number' && /code|errno|error/i.test(path));
  const isFlag = (value: Json): boolean => value === 'true' || value === 'false';
  return fieldsOf(response)
    .filter(([path, value]) => isConstant(path, value) || isFlag(value))
    .sort(([, a], [, b]) => Number(typeof a === 'boolean') - Number(typeof b === 'boolean'))
    .map(([path, value]) => ({
      expression: `${path} = ${JSON.stringify(value)}`,
      subject: `${path} ${value}`,
      holds: (one) => valueAt(one, path) === value,
    }));
}

/** Searches for the constant parts of messages that also have varying parts. The longest comes first. */
function phrasesIn(response: HttpResponse): Candidate[] {
  const content = contentOf(response);
  const constant = valuesIn(response).map(({ expression }) => expression);
  return stringsIn(content)
    .filter((text) => /\s/.test(text) || text === content)
    .filter((text) => !constant.some((one) => one.endsWith(JSON.stringify(text))))
    .flatMap(phrasesOf)
    .sort((a, b) => b.length - a.length)
    .map((whole) => whole.slice(0, maxPhraseLength))
    .map((phrase) => ({
      expression: `$contains($string(body), "${phrase}")`,
      subject: phrase,
      holds: (one) => JSON.stringify(contentOf(one)).includes(phrase),
    }));
}

/** Tests for the presence of a field or a header. */
function namesIn(response: HttpResponse): Candidate[] {
  const fields = fieldsOf(response).map(
    ([path]): Candidate => ({
      expression: `$exists(${path})`,
      subject: path,
      holds: (one) => valueAt(one, path) !== undefined,
    }),
  );
  const headers = Object.keys(response.headers ?? {}).map(
    (name): Candidate => ({
      expression: `$exists(headers.\`${name}\`)`,
      subject: name,
      holds: (one) => one.headers?.[name] !== undefined,
    }),
  );
  return [...fields, ...headers];
}

const contentOf = ({ body, text }: HttpResponse): Json => body ?? text ?? null;

const stringsIn = (value: Json): string[] =>
  typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(stringsIn)
    : typeof value === 'string'
      ? [value]
      : [];

/** The scalar fields that an expression can name without quoting, by path. */
function fieldsOf({ body }: HttpResponse): (readonly [path: string, value: Json])[] {
  const within = (path: string, value: Json): (readonly [string, Json])[] => {
    if (typeof value !== 'object' || value === null) return [[path, value]];
    if (isList(value)) return [];
    return Object.entries(value).flatMap(([name, part]) =>
      /^[a-z_]\w*$/i.test(name) ? within(`${path}.${name}`, part) : [],
    );
  };
  return body === undefined ? [] : within('body', body);
}

const valueAt = (response: HttpResponse, path: string): Json | undefined =>
  fieldsOf(response).find(([one]) => one === path)?.[1];
