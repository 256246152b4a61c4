import type { HttpRequest } from '../../contract/http.ts';
import type { Json } from '../../contract/json.ts';

/** A route of a mock. Its `{{templates}}` can use `call` (1, 2, ...), `params`, `query`, `headers` and `body`. */
export interface MockRouteDefinition<Role extends string = string> {
  /** Default: `GET`. */
  readonly method?: HttpRequest['method'];
  /** A segment such as `:id` matches any value, which templates use as `params.id`. */
  readonly path: string;
  /** Default: 200. */
  readonly status?: number;
  /** The response, with templates. Default: `{}`. */
  readonly body?: Json;
  /** The name of a header. A request that repeats its value gets the first response and is not a new call. */
  readonly idempotencyKey?: string;
  /** The time between recording a call and responding, such as `'20ms'`. */
  readonly delay?: string;
  /** A request that is sent after each call, and retried until it gets a 2xx. Its templates can also use `response`. */
  readonly webhook?: {
    readonly to: Role;
    readonly method?: HttpRequest['method'];
    readonly path: string;
    readonly headers?: Readonly<Record<string, string>>;
    readonly body?: Json;
  };
}
