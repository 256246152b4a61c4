/** Reads the operations of an OpenAPI 3 or Swagger 2 description. */
import { UsageError } from '../../../support/errors.ts';
import { list, mapping, type Project, string } from './project.ts';

export type Node = Readonly<Record<string, unknown>>;

export interface ApiOperation {
  readonly id: string | undefined;
  readonly method: string;
  /** Includes the base path, and has `{parameters}`. */
  readonly path: string;
  readonly parameters: readonly Node[];
  /** `other` is a media type that a system file cannot send. */
  readonly body: { readonly field: 'body' | 'form' | 'other'; readonly schema: unknown } | undefined;
  /** The schema of a successful response. */
  readonly response: unknown;
  readonly needsAuthentication: boolean;
}

const methods = ['post', 'put', 'patch', 'delete', 'get'];

/** @throws UsageError */
export function requireDescription(project: Project, file: string): string {
  const { openapi, swagger } = mapping(project.data(file));
  if ((openapi ?? swagger) !== undefined) return file;
  throw new UsageError(`${file}: expected an OpenAPI description, found no field 'openapi' or 'swagger'`);
}

export class ApiDescription {
  readonly #lookUp: (reference: string) => unknown;
  readonly #root: Node;

  constructor(lookUp: (reference: string) => unknown) {
    this.#lookUp = lookUp;
    this.#root = mapping(lookUp('#'));
  }

  /** Follows `$ref`. */
  resolve(value: unknown): Node {
    const { $ref, ...rest } = mapping(value);
    return typeof $ref === 'string' ? { ...mapping(this.#lookUp($ref)), ...rest } : rest;
  }

  /** Merges `allOf`, and takes the first alternative of `oneOf` and `anyOf`. */
  schema(value: unknown, depth = 0): Node {
    const own = this.resolve(value);
    const alternative = list(own.oneOf ?? own.anyOf).filter((one) => mapping(one).type !== 'null')[0];
    const parts = depth > 4 ? [] : [...list(own.allOf), ...(alternative ? [alternative] : [])];
    const all = [...parts.map((part) => this.schema(part, depth + 1)), own];
    return {
      ...Object.assign({}, ...all),
      properties: Object.assign({}, ...all.map(({ properties }) => mapping(properties))),
      required: all.flatMap(({ required }) => list(required)),
    };
  }

  operations(): ApiOperation[] {
    const base = this.#basePath();
    return Object.entries(this.resolve(this.#root.paths)).flatMap(([path, value]) => {
      const item = this.resolve(value);
      const present = path.startsWith('/') ? methods.filter((method) => item[method] !== undefined) : [];
      return present.map((method) => this.#operation(method, base + path, this.resolve(item[method]), item));
    });
  }

  #operation(method: string, path: string, operation: Node, item: Node): ApiOperation {
    const parameters = [...list(operation.parameters), ...list(item.parameters)].map((one) => this.resolve(one));
    const success = Object.entries(mapping(operation.responses)).find(([status]) => status.startsWith('2'));
    const response = this.resolve(success?.[1]);
    const security = list(operation.security ?? this.#root.security);
    return {
      id: string(operation.operationId),
      method: method.toUpperCase(),
      path,
      parameters,
      body: this.#body(operation, parameters),
      response: response.schema ?? schemaFor(response, /json/),
      needsAuthentication: security.length > 0 && security.every((one) => Object.keys(mapping(one)).length > 0),
    };
  }

  #body(operation: Node, parameters: readonly Node[]): ApiOperation['body'] {
    const body = this.resolve(operation.requestBody);
    const json = schemaFor(body, /json|^\*/) ?? parameters.find((one) => one.in === 'body')?.schema;
    if (json !== undefined) return { field: 'body', schema: json };
    const fields = parameters.filter((one) => one.in === 'formData');
    const properties = Object.fromEntries(fields.map((one) => [one.name, one]));
    const form = schemaFor(body, /urlencoded/) ?? (fields.length > 0 ? { properties } : undefined);
    if (form !== undefined && !fields.some(({ type }) => type === 'file')) return { field: 'form', schema: form };
    return (form ?? body.content) === undefined ? undefined : { field: 'other', schema: undefined };
  }

  /** The host is dropped: requests go to the nodes. */
  #basePath(): string {
    const server = mapping(list(this.#root.servers)[0]);
    return (string(server.url) ?? string(this.#root.basePath) ?? '')
      .replaceAll(/\{([^}]*)\}/g, (_, name: string) => String(mapping(mapping(server.variables)[name]).default ?? ''))
      .replace(/^([^/]*\/\/)?[^/]*/, '')
      .replace(/\/$/, '');
  }
}

function schemaFor({ content }: Node, mediaType: RegExp): unknown {
  const found = Object.entries(mapping(content)).find(([type]) => mediaType.test(type));
  return found && (mapping(found[1]).schema ?? {});
}
