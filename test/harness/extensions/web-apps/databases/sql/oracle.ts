/** What PostgreSQL's own parser finds in a statement. */
import { loadModule, parseSync, scanSync } from 'libpg-query';

await loadModule();

type Node = Record<string, unknown>;

export interface Parsed {
  readonly verb: string;
  /** As in `update public.jobs`, sorted and without repeats. */
  readonly tables: string[];
}

const verbs: Readonly<Record<string, string>> = {
  SelectStmt: 'select',
  InsertStmt: 'insert',
  UpdateStmt: 'update',
  DeleteStmt: 'delete',
  MergeStmt: 'merge',
  TruncateStmt: 'truncate',
};

const nameOf = ({ catalogname, schemaname, relname }: Node): string =>
  [catalogname, schemaname, relname].filter(Boolean).join('.');

/** `queries` are the names of WITH that are in scope. */
function tablesIn(value: unknown, verb: string, queries: readonly string[]): string[] {
  if (typeof value !== 'object' || value === null) return [];
  if ('RangeTableSample' in value) return tablesIn(Object.values(value.RangeTableSample as Node), verb, queries);
  // FOR UPDATE OF has aliases.
  const { withClause, relation, relations, lockingClause: _, intoClause, ...rest } = value as Node;
  if ('relname' in rest) return queries.includes(nameOf(rest)) ? [] : [`select ${nameOf(rest)}`];
  const { ctes = [], recursive = false } = (withClause ?? {}) as { ctes?: Node[]; recursive?: boolean };
  const names = ctes.map(({ CommonTableExpr }) => String((CommonTableExpr as Node).ctename));
  const truncated = ((relations ?? []) as Node[]).map(({ RangeVar }) => RangeVar as Node);
  return [
    ...(relation === undefined ? truncated : [relation as Node]).map((target) => `${verb} ${nameOf(target)}`),
    ...(intoClause === undefined ? [] : [`insert ${nameOf((intoClause as Node).rel as Node)}`]),
    ...ctes.flatMap((cte, at) => tablesIn(cte, verb, [...queries, ...(recursive ? names : names.slice(0, at))])),
    ...Object.entries(rest).flatMap(([key, child]) => tablesIn(child, verbs[key] ?? verb, [...queries, ...names])),
  ];
}

/** Undefined unless the text is one query or change. @throws if it is not valid */
export function parsed(text: string): Parsed | undefined {
  const [first, another] = parseSync(text).stmts ?? [];
  const verb = verbs[Object.keys(first?.stmt ?? {})[0] ?? ''];
  if (verb === undefined || another !== undefined) return undefined;
  return { verb, tables: [...new Set(tablesIn(first!.stmt, verb, []))].sort() };
}

/** The text in pieces, each of which starts with a token. */
export function piecesOf(text: string): string[] {
  const bytes = Buffer.from(text);
  const { tokens } = scanSync(text);
  return tokens.map(({ start }, at) => bytes.toString('utf8', start, tokens[at + 1]?.start));
}
