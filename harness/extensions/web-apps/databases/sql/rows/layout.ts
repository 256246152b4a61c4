/** The columns and constraints of a table. Columns are named in lower case, as in tokens. */
import type { Json } from '../../../../../../system-under-test/contract/json.ts';

export interface LayoutColumn {
  readonly name: string;
  /** As in a definition: `character varying(20)`. */
  readonly type: string;
  readonly isSerial: boolean;
  /** Any update may change it. */
  readonly isAutomatic: boolean;
}

export interface Layout {
  readonly columns: readonly LayoutColumn[];
  /** The unique keys. One that is more than a list of whole columns, such as a partial index, has none. */
  readonly keys: readonly (readonly string[])[];
  readonly references: readonly {
    readonly parent: string;
    readonly columns: readonly string[];
    readonly parentColumns: readonly string[];
  }[];
}

/**
 * A form of the value that differs from another only if the server takes them for different, under any collation.
 * Undefined if there is none, as for a date, or for a number that MySQL would compare with text.
 */
export function comparableOf(value: Json | undefined, { type }: LayoutColumn): string | undefined {
  if (/^((tiny|small|medium|big)?int|integer)\b[^[]*$/.test(type))
    return typeof value !== 'object' && /^(0|[1-9]\d{0,14})$/.test(String(value)) ? String(value) : undefined;
  const isText = /^(uuid|\w*text|(var)?char|character)\b[^[]*$/.test(type);
  // A longer value may be truncated.
  const maxLength = Number(/\d+/.exec(type)?.[0] ?? 255);
  if (!isText || typeof value !== 'string' || value.length > maxLength || /[^ -~]/.test(value)) return undefined;
  return value.toLowerCase().replaceAll(/[^a-z1-9]/g, '');
}
