import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { ApiDescription, Node } from './api-description.ts';
import { list, mapping, string } from './project.ts';
import { jsonataLiteral, literal } from './yaml-text.ts';

/** Ends the expansion of a recursive schema. */
const maxDepth = 4;

const formats = new Map([
  ['uuid', '{{$uuid()}}'],
  ['email', 'user{{$randomInt(1, 1000000)}}@example.com'],
  ['password', 'Test-password-1'],
  ['date', '2030-01-01'],
  ['date-time', '2030-01-01T12:00:00Z'],
  // The application may fetch it, so it must not resolve.
  ['uri', 'https://example.invalid/'],
  ['url', 'https://example.invalid/'],
]);

/** A template for a plausible value of the field `name`. `earlier` gives the value of a field that refers to a resource. */
export function sampleValue(
  api: ApiDescription,
  given: unknown,
  name: string,
  earlier: (name: string) => string | undefined,
  depth = 0,
): Json {
  const schema = api.schema(given);
  const properties = Object.entries(mapping(schema.properties));
  const declared = [schema.type].flat().find((one) => one !== 'null');
  const type = declared ?? (properties.length > 0 || name === '' ? 'object' : 'string');
  if (type === 'array')
    return depth > maxDepth ? [] : [sampleValue(api, schema.items, name.replace(/s$/, ''), earlier, depth + 1)];
  if (type !== 'object') return earlier(name) ?? sampleScalar(schema, type, name);
  const writable = depth > maxDepth ? [] : properties.filter(([, one]) => api.schema(one).readOnly !== true);
  const required = writable.filter(([key]) => list(schema.required).includes(key));
  const chosen = required.length > 0 ? required : writable.filter(([key]) => key !== 'id').slice(0, 6);
  return Object.fromEntries(chosen.map(([key, one]) => [key, sampleValue(api, one, key, earlier, depth + 1)]));
}

const isScalar = (value: unknown): value is string | number | boolean =>
  ['string', 'number', 'boolean'].includes(typeof value);

function sampleScalar(schema: Node, type: unknown, name: string): Json {
  const choices = [schema.const, ...list(schema.enum)].filter(isScalar).slice(0, 5);
  if (choices.length > 1) return `{{$pick([${choices.map(jsonataLiteral).join(', ')}])}}`;
  if (choices.length === 1) return typeof choices[0] === 'string' ? literal(choices[0]) : choices[0]!;
  if (type === 'boolean') return '{{$pick([true, false])}}';
  return type === 'integer' || type === 'number' ? sampleNumber(schema) : sampleText(schema, name);
}

/** A small range, so that requests contend. */
function sampleNumber({ minimum, maximum, exclusiveMinimum, exclusiveMaximum }: Node): Json {
  // `exclusive` is a flag in OpenAPI 3.0, and the bound itself in 3.1.
  const lowest = (bound: unknown, exclusive: unknown, sign: number): number => {
    const value = typeof exclusive === 'number' ? exclusive : bound;
    if (typeof value !== 'number') return -Infinity;
    return exclusive === undefined || exclusive === false ? Math.ceil(sign * value) : Math.floor(sign * value) + 1;
  };
  const min = lowest(minimum, exclusiveMinimum, 1);
  const max = -lowest(maximum, exclusiveMaximum, -1);
  const low = Math.max(min, Math.min(1, max));
  const high = Math.min(max, low + 9);
  return high > low ? `{{$randomInt(${low}, ${high})}}` : low;
}

function sampleText(schema: Node, name: string): string {
  if (/idempotency|request-?id/i.test(name)) return formats.get('uuid')!;
  const format = string(schema.format) ?? /email|password|url/.exec(name.toLowerCase())?.[0];
  if (formats.has(format ?? '')) return formats.get(format!)!;
  const example = string(schema.example ?? list(schema.examples)[0] ?? schema.default);
  // An example may be a real credential, and a constant would violate a unique constraint.
  if (example !== undefined && !/token|secret|key|auth|user_?name|slug/i.test(name)) return literal(example);
  const min = Math.min(Number(schema.minLength ?? 0), 100);
  const max = Number(schema.maxLength ?? Infinity);
  const stem = `${name.replaceAll(/\W/g, '') || 'text'}-`.padEnd(min, 'x');
  return stem.length + 4 > max ? 'x'.repeat(Math.max(min, 1)) : `${stem}{{$randomInt(1, 1000)}}`;
}
