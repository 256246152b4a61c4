/** Parses the JSON lines that Antithesis's SDKs write to `ANTITHESIS_SDK_LOCAL_OUTPUT`. Pure. */
import { z } from 'zod';

export type AssertionKind = 'always' | 'alwaysOrUnreachable' | 'sometimes' | 'reachable' | 'unreachable';

export interface SdkAssertion {
  readonly type: 'assertion';
  readonly kind: AssertionKind;
  readonly id: string;
  readonly message: string;
  /** Undefined for a catalog entry, which only declares the assertion. Its `condition` means nothing. */
  readonly held: boolean | undefined;
  /** Empty and 0 if the SDK does not know them, as in Java without its instrumentor. */
  readonly file: string;
  readonly line: number;
  /** JSON, or empty. */
  readonly details: string;
}

export type SdkRecord =
  | SdkAssertion
  | { readonly type: 'sdk'; readonly language: string }
  /** Guidance, the end of the setup, or an event of the application. */
  | { readonly type: 'other' }
  | { readonly type: 'unreadable' };

const assertion = z.object({
  assert_type: z.enum(['always', 'sometimes', 'reachability']),
  must_hit: z.boolean(),
  hit: z.boolean(),
  condition: z.boolean(),
  message: z.string(),
  id: z.string().nullish(),
  location: z.object({ file: z.string().nullish(), begin_line: z.number().nullish() }).nullish().catch(null),
  details: z.unknown().optional(),
});

const sdk = z.object({ language: z.object({ name: z.string() }) });

const recordStart = /(?=\{\s?"antithesis_(?:assert|sdk|guidance|setup)")/;

/**
 * Several processes may write to one pipe, so a line can hold several records: Rust writes the line break separately,
 * and a killed process leaves half a line.
 */
export function parseSdkLine(line: string): SdkRecord[] {
  if (line.trim() === '') return [];
  const whole = parseRecord(line);
  return whole.type === 'unreadable' ? line.split(recordStart).map(parseRecord) : [whole];
}

function parseRecord(text: string): SdkRecord {
  try {
    const json: unknown = JSON.parse(quoteOddNumbers(text));
    if (typeof json !== 'object' || json === null || Array.isArray(json)) return { type: 'unreadable' };
    if ('antithesis_assert' in json) return assertionOf(assertion.parse(json.antithesis_assert));
    if ('antithesis_sdk' in json) return { type: 'sdk', language: sdk.parse(json.antithesis_sdk).language.name };
    return { type: 'other' };
  } catch {
    return { type: 'unreadable' };
  }
}

function assertionOf(given: z.infer<typeof assertion>): SdkAssertion {
  const { id, message, hit, condition, location } = given;
  const kind = kindOf(given);
  const details = JSON.stringify(given.details ?? {});
  const isTrue = given.assert_type === 'reachability' ? kind === 'reachable' : condition;
  return {
    type: 'assertion',
    kind,
    id: id ?? message,
    message,
    held: hit ? isTrue : undefined,
    file: location?.file ?? '',
    line: location?.begin_line ?? 0,
    details: details === '{}' ? '' : details,
  };
}

function kindOf({ assert_type: type, must_hit: mustHit }: z.infer<typeof assertion>): AssertionKind {
  if (type === 'always') return mustHit ? 'always' : 'alwaysOrUnreachable';
  if (type === 'reachability') return mustHit ? 'reachable' : 'unreachable';
  return type;
}

/** The closing quote is optional, so that a torn string is scanned only once. */
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"?|-?(?:NaN|Infinity|nan|inf|\d[\d.eE+-]*)/g;

/** Python and C++ write NaN and infinity, which JSON lacks, and `JSON.parse` would round 64-bit integers. */
const quoteOddNumbers = (text: string): string =>
  text.replaceAll(stringOrNumber, (token) => {
    const isOdd = /^-?[a-z]/i.test(token) || (/^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)));
    return isOdd ? `"${token}"` : token;
  });
