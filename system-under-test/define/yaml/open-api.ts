import type { Json } from '../../contract/json.ts';
import { canBeServed, formOf, type OperationName, operationForms } from '../operation-forms.ts';

/**
 * Operations whose route differs from their name in a system file. The contract treats a set as an append-only list.
 */
const routeNames: Partial<Record<OperationName, string>> = {
  'set-add': 'append',
  'set-read': 'read',
  'counter-add': 'add',
  'counter-read': 'read',
  'list-txn': 'txn',
  'counter-txn': 'txn',
  'lease-read': 'read',
  'lease-write': 'write',
};

const text = { type: 'string' } as const;
const number = { type: 'number' } as const;
const anything = {};
const types: Readonly<Record<string, Json>> = {
  key: text,
  lock: text,
  resource: text,
  owner: text,
  delta: number,
  ttlMs: number,
  waitMs: number,
  token: { type: 'integer' },
  ops: { type: 'array', items: { type: 'array', minItems: 3, maxItems: 3 } },
};

/** Without fencing, a token is only an identifier. */
const typeOf = (argument: string, operation: OperationName): Json =>
  argument === 'token' && operation.startsWith('lease-')
    ? { type: ['string', 'integer'] }
    : (types[argument] ?? anything);

/** The OpenAPI document of the operations that a system may serve itself. `openapi.json` is generated from it. */
export function openApi(): Json {
  // A feed needs a stream, which this contract does not define.
  const names = (Object.keys(operationForms) as OperationName[]).filter(canBeServed);
  const paths = Map.groupBy(names, (name) => `/v1/${routeNames[name] ?? name}`);
  return {
    openapi: '3.1.0',
    info: {
      title: "faultline's operations",
      version: '1',
      description:
        'A system that serves these operations can be tested without describing its requests. Each is a POST with a JSON body. ' +
        'Any response other than the two below, or no response, leaves the outcome indeterminate.',
    },
    paths: Object.fromEntries([...paths].map(([path, served]) => [path, { post: operation(served) }])),
  };
}

function operation(names: readonly OperationName[]): Json {
  const forms = names.map(formOf);
  const known = forms[0]!.arguments;
  const optional = ['waitMs'];
  const gives = [...new Set(forms.map((form) => form.gives ?? 'null'))].join('; or ');
  return {
    operationId: names[0]!,
    summary: forms.map(({ summary }) => summary).join('; or '),
    requestBody: {
      required: true,
      content: json({
        type: 'object',
        properties: Object.fromEntries(known.map((name) => [name, typeOf(name, names[0]!)])),
        required: known.filter((name) => !optional.includes(name)),
      }),
    },
    responses: {
      200: {
        description: 'the operation succeeded',
        content: json({
          type: 'object',
          properties: { ok: { const: true }, value: { description: gives } },
          required: ['ok', 'value'],
        }),
      },
      default: {
        description:
          'an error: if `definite` is true, the operation did not happen and never will; otherwise it may have',
        content: json({
          type: 'object',
          properties: {
            ok: { const: false },
            error: {
              type: 'object',
              properties: { definite: { type: 'boolean' }, code: text, text },
              required: ['definite'],
            },
          },
          required: ['ok', 'error'],
        }),
      },
    },
  };
}

const json = (schema: Json): Json => ({ 'application/json': { schema } });
