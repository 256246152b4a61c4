/** Chooses the rows that the saved entry of a finding carries. */

import type { NamedRow, RaceRows } from '../../../../../../system-under-test/contract/role-state.ts';
import { secretPathOf } from '../../../../../../system-under-test/define/setup/secret-names.ts';
import type { RaceClient } from '../../../system/race.ts';
import type { Testbed } from '../../application/testbed.ts';
import type { SurveyedRequest } from '../replay/survey.ts';
import { Credentials } from '../script/credentials.ts';
import { template } from '../script/request-writer.ts';
import type { State } from './states.ts';

interface StateTable {
  readonly role: string;
  readonly name: string;
  /** As in a footprint. */
  readonly key: string;
  readonly size: number;
  rows(): NamedRow[];
}

type Selection = ReadonlyMap<StateTable, readonly NamedRow[]>;

const maxWholeRows = { few: 2, many: 300 };
const isReference = (column: string): boolean => /(^|_)id$|[a-z]Id$/.test(column);
/** All of their long values may be credentials, whatever the columns are called. */
const secretTable = /session|token|credential|password|(^|_)(api_?)?keys?$/i;
const secretColumn = /salt|hash|digest|^dump$/i;

export function tablesIn({ data }: State, { traffic }: Testbed): StateTable[] {
  return Object.entries(data).flatMap(([role, contents]) =>
    Array.from(contents, ([name, buckets]) => ({
      role,
      name,
      key: `${role}/${name}`,
      size: buckets.reduce((sum, { length }) => sum + length, 0),
      rows: () => buckets.flat().map((image) => traffic.database(role).contents.namedRow(name, image)),
    })),
  );
}

/** Fewest first: the rows that the statements name, the tables that they use, and all tables. */
export function rowsFor(
  requests: readonly SurveyedRequest[],
  state: State,
  testbed: Testbed,
  client: RaceClient,
): RaceRows[] {
  const all = tablesIn(state, testbed);
  const touched = new Set(requests.flatMap(({ footprint }) => [...footprint.reads, ...footprint.writes]));
  const words = new Set(requests.flatMap(({ statements }) => statements.flatMap(({ shape }) => shape.split(/\W+/))));
  const used = all.filter(({ key, name }) => touched.has(key) || words.has(name) || name === 'keys');
  const valuesFor = ({ role, key }: StateTable): Set<string> =>
    new Set([
      ...requests.flatMap(({ values }) => [...(values.get(key) ?? []), ...(values.get(`${role}/*`) ?? [])]),
      ...Array.from(touched, (name) => name.slice(role.length + 1)),
    ]);
  const selections = [
    select(used, valuesFor, maxWholeRows.few),
    select(used, valuesFor, maxWholeRows.many),
    select(all, valuesFor, maxWholeRows.many),
  ];
  const sizeOf = (selection: Selection | undefined): number => [...(selection?.values() ?? [])].flat().length;
  return selections
    .filter((one, at) => at === 0 || sizeOf(one) > sizeOf(selections[at - 1]))
    .map((one) => withoutCredentials(one, client));
}

/** A larger table keeps the rows that have one of its values, and those that the other rows seem to refer to. */
function select(
  tables: readonly StateTable[],
  valuesFor: (table: StateTable) => Set<string>,
  maxWhole: number,
): Selection {
  const candidates = tables.map((table) => {
    const rows = table.rows();
    const values = valuesFor(table);
    const isNamed = (row: NamedRow): boolean =>
      Object.entries(row).some(
        ([column, cell]) => cell && values.has(`${cell}`) && (isReference(column) || /\D/.test(`${cell}`)),
      );
    return { table, rows, named: table.size <= maxWhole ? rows : rows.filter(isNamed).slice(0, maxWholeRows.many) };
  });
  const cells = candidates.flatMap(({ named }) => named.flatMap((row) => Object.entries(row)));
  const references = new Set(cells.flatMap(([column, cell]) => (isReference(column) && column !== 'id' ? [cell] : [])));
  return new Map(
    candidates.map(({ table, rows, named }) => [
      table,
      [...new Set([...named, ...rows.filter(({ id }) => id !== undefined && references.has(id))])],
    ]),
  );
}

function withoutCredentials(selection: Selection, client: RaceClient): RaceRows {
  const credentials = new Credentials(client);
  function written(table: string, column: string, cell: NamedRow[string]): NamedRow[string] {
    if (typeof cell !== 'string' || /^([tf]|\d{1,3}|\d{4}-\d\d-\d\d[ \d:.+]*)$/.test(cell)) return cell;
    const isSecret =
      secretColumn.test(column) ||
      (secretTable.test(table) && /\S{16}/.test(cell)) ||
      client.redactor.text(cell) !== cell;
    const expression = credentials.expressionFor(cell, column, isSecret ? `${table}_${column}` : secretPathOf(column));
    return template([expression === undefined ? cell : { expression }]);
  }
  const byRole: Record<string, Record<string, NamedRow[]>> = {};
  for (const [{ role, name }, rows] of selection) {
    byRole[role] ??= {};
    byRole[role][name] = rows.map((row) =>
      Object.fromEntries(Object.entries(row).map(([column, cell]) => [column, written(name, column, cell)])),
    );
  }
  return byRole;
}
