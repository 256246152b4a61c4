/** The short form of an execution, which the terminal and the report both draw. */
import type { RaceEvidence, RaceLine, RaceVerdict } from '../../../store/race-record.ts';
import { outlineOf, readInAnyDialect, shortened, shortSql, valueText } from './sql-outline.ts';

export interface DiagramRow extends Pick<RaceLine, 'kind' | 'text' | 'result' | 'isConflicting'> {
  /** An index into `lanes`. */
  readonly lane: number;
  /** Where the application sent it. */
  readonly origin: string | undefined;
}

export interface Diagram {
  readonly lanes: readonly { readonly title: string; readonly request: string | undefined }[];
  /** The requests that get no lane, because only their jobs or webhooks conflict. */
  readonly bystanders: readonly string[];
  readonly rows: readonly DiagramRow[];
  /** The number of statements that it leaves out. */
  readonly folded: number;
}

const maxUnmarked = 8;
const maxLength = { request: 120, response: 50, result: 160, command: 160 };
const changing = ['insert', 'update', 'delete'];

function endsTransaction(text: string): boolean {
  const sql = readInAnyDialect(text);
  return text === 'EXEC' || (sql.startsWith('commit', 'rollback') && !sql.has('to'));
}

export const laneTitle = ({ name, node }: RaceVerdict['requests'][number]): string =>
  node ? `${name} on ${node}` : name;

const placeText = ({ file, line, function: name }: NonNullable<RaceLine['source']>): string =>
  `${file}:${line}${name ? ` in ${name}` : ''}`;

/** At most one note, on the conflicting statements. */
export function missingSourcesIn({ lines }: RaceEvidence): string[] {
  const reasons = new Set(lines.flatMap(({ isConflicting, whyNoSource }) => (isConflicting && whyNoSource) ?? []));
  return reasons.size === 0 ? [] : [`no source line for a statement ${[...reasons].join(', or ')}`];
}

export function originOf({ source, tags = {} }: RaceLine): string | undefined {
  if (source !== undefined) return `at ${[source, ...(source.callers ?? [])].map(placeText).join(', from ')}`;
  return (
    Object.entries(tags)
      .map(([name, value]) => `${name}=${value}`)
      .join(', ') || undefined
  );
}

export function diagramOf(evidence: RaceEvidence, requests: RaceVerdict['requests']): Diagram {
  const { lines, caused = [] } = evidence;
  const marked = lines.filter(({ isConflicting }) => isConflicting);
  const kept = withContext(lines, new Set(marked.length > 0 ? marked : likelyConflict(evidence)));
  const isActive = (lane: number): boolean =>
    (lane < requests.length && caused.length === 0) ||
    marked.length === 0 ||
    kept.some(({ request, kind }) => request === lane && kind !== 'response');
  const all = [...requests, ...caused];
  const active = [...all.keys()].filter(isActive);
  const heads = all.map((_, at) => {
    const { text, user } = lines.find(({ request, kind }) => request === at && kind === 'request') ?? {};
    const title = laneTitle({ ...all[at]!, name: shortened(all[at]!.name, maxLength.response) });
    return {
      title: user === undefined || user === `as ${all[at]!.name}` ? title : `${title}, ${user}`,
      request: text && shortened(text, maxLength.request),
    };
  });
  const rows = kept
    .filter(({ request }) => active.includes(request))
    .map((line) => rowOf(line, active.indexOf(line.request)));
  const statements = (some: readonly Pick<RaceLine, 'kind'>[]): number =>
    some.filter(({ kind }) => kind === 'statement').length;
  const bystanders = heads.slice(0, requests.length).flatMap(({ title, request }, at) => {
    const response = lines.findLast((line) => line.request === at && line.kind === 'response')?.text ?? 'no response';
    return active.includes(at) || request === undefined
      ? []
      : `${title}: ${request} → ${shortened(response, maxLength.response)}`;
  });
  return { lanes: active.map((at) => heads[at]!), bystanders, rows, folded: statements(lines) - statements(rows) };
}

/** Adds responses, faults and retries, and the waits and commits of the chosen statements. */
function withContext(lines: readonly RaceLine[], chosen: ReadonlySet<RaceLine>): RaceLine[] {
  const started = new Set<number>();
  const uncommitted = new Set<number>();
  const latest = new Map<number, RaceLine>();
  return lines.filter((line, at) => {
    const { kind, request, text } = line;
    if (kind === 'request') {
      const isRepeated = started.has(request);
      started.add(request);
      return isRepeated;
    }
    if (kind === 'wait')
      return text.includes('outside the database')
        ? !lines.slice(at + 1).some((later) => later.request === request)
        : chosen.has(latest.get(request)!);
    if (kind !== 'statement') return true;
    latest.set(request, line);
    const endsChosen = endsTransaction(text) && uncommitted.delete(request);
    if (text === 'MULTI' || readInAnyDialect(text).opensTransaction) uncommitted.delete(request);
    else if (chosen.has(line) && !endsTransaction(text)) uncommitted.add(request);
    return chosen.has(line) || endsChosen || lines[at + 1]?.kind === 'fault';
  });
}

/** For evidence without an explanation: the statements at each switch of lanes, and the writes of what differs. */
function likelyConflict({ lines, sections }: RaceEvidence): RaceLine[] {
  const statements = lines.filter(({ kind }) => kind === 'statement');
  if (statements.length <= maxUnmarked) return statements;
  const subjects = new Set(sections.flatMap(({ items }) => items.map(({ subject }) => subject)));
  const working = statements.filter(({ text }) => !endsTransaction(text));
  const atSwitch = working.filter(({ request }, at) => request !== working[at + 1]?.request);
  const writes = working.filter(({ text }) => {
    const { verb, table } = outlineOf(readInAnyDialect(text), []);
    return changing.includes(verb) && subjects.has(table!);
  });
  const twin = working.findLast(({ text, request }) => text === atSwitch[0]!.text && request !== atSwitch[0]!.request);
  return [
    ...new Set([
      ...atSwitch.slice(0, 1),
      ...(twin ? [twin] : []),
      ...(writes.length > 0 ? writes : atSwitch.toReversed()),
    ]),
  ].slice(0, maxUnmarked);
}

function rowOf(line: RaceLine, lane: number): DiagramRow {
  const { kind, text, brief, isConflicting } = line;
  const result = brief?.result ?? line.result;
  const isObvious = endsTransaction(text) && (result === 'OK' || result === readInAnyDialect(text).verb.toUpperCase());
  return {
    lane,
    kind,
    isConflicting,
    text:
      kind === 'statement'
        ? (brief?.text ?? statementText(line))
        : shortened(text, kind === 'response' ? maxLength.response : maxLength.request),
    result: result === undefined || isObvious ? undefined : shortened(resultText(result), maxLength.result),
    origin: isConflicting && originOf(line),
  };
}

const participles: Readonly<Record<string, string>> = { INSERT: 'inserted', UPDATE: 'updated', DELETE: 'deleted' };

const resultText = (result: string): string =>
  result.replace(
    /^(INSERT|UPDATE|DELETE) (\d+)$/,
    (_, verb, rows) => `${rows} row${rows === '1' ? '' : 's'} ${participles[verb]}`,
  );

function statementText({ text, parameters = [] }: RaceLine): string {
  const sql = readInAnyDialect(text);
  // SELECT alone is a command of Redis, and DELETE with a path is a call.
  const isSql = sql.tokens.length > 1 && sql.tokens[1]!.source !== '/';
  if (isSql && sql.startsWith('select', 'with', ...changing)) return shortSql(outlineOf(sql, parameters), new Set());
  const words = parameters.map((value) =>
    typeof value === 'string' && /^\S{1,60}$/.test(value) ? value : valueText(value, 60),
  );
  return shortened([text, ...words].join(' '), maxLength.command);
}
