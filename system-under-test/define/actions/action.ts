/** Runs a user's action on a node: HTTP requests, commands or a function. */

import { parseWithExactIntegers } from '../../../checkers/history/tables/exact-number.ts';
import type { HttpResponse } from '../../contract/http.ts';
import type { Json } from '../../contract/json.ts';
import type { NodeContainer, OperatorContext } from '../../contract/operator.ts';
import { StepMistake } from '../../contract/start-steps.ts';
import { type ClientSlot, messageOf, withTimeout } from '../client-slot.ts';
import {
  type Compiler,
  type Context,
  namesInTemplates,
  type Program,
  program,
  responseNames,
  responseVariables,
} from '../compiler.ts';
import { rejectReturnedFailure } from '../defined-operation.ts';
import type { Globals } from '../defined-processes.ts';
import { bothEnds, describeResponse } from '../excerpt.ts';
import { hasRuleFor, Redirects } from '../redirects.ts';
import type { Field } from '../source.ts';
import { tlsNames, type ValidTls } from '../start-fields.ts';
import { withTlsHint } from '../tls-hint.ts';
import { userCall } from '../uncaught-errors.ts';
import type { Action, ActionFunction, Step } from './fields.ts';

export interface ActionScope {
  readonly compiler: Compiler;
  /** The variables of its templates, besides `host` and `port`. */
  readonly names: readonly string[];
  readonly headers: Readonly<Record<string, string>> | undefined;
  readonly directory: string | undefined;
  readonly timeoutMs: number;
  readonly followsRedirects: boolean;
  readonly tls: ValidTls;
}

/** The parts that depend on the options of a run. */
export interface ActionSetting {
  readonly globals: Globals;
  readonly redact: (text: string) => string;
}

interface Call extends ActionSetting {
  readonly context: OperatorContext;
  readonly subject: Context;
  readonly signal: AbortSignal;
}

interface Result {
  /** A command's exit code and output take the places of the status and the body. */
  readonly response: HttpResponse;
  readonly description: string;
}

type Send = (call: Call, variables: Context) => Promise<Result>;

/** The returned function rejects if the action fails or times out. */
export function compileAction(field: Field, action: Action, scope: ActionScope) {
  const perform = typeof action === 'function' ? functionCall(action, scope) : sequence(field, action, scope);
  return async (context: OperatorContext, subject: Context, setting: ActionSetting): Promise<Result> => {
    const ended = new AbortController();
    const stopped = context.operator?.stopped;
    stopped?.throwIfAborted();
    const interrupted = new Promise<never>((_, reject) =>
      stopped?.addEventListener('abort', () => reject(stopped.reason), { signal: ended.signal }),
    );
    try {
      const work = perform({ ...setting, context, subject, signal: ended.signal });
      return await withTimeout(scope.timeoutMs, Promise.race([work, interrupted]));
    } catch (error) {
      const reason = withTlsHint(messageOf(error), context.operator?.addressOf(context.node)?.tls !== undefined);
      const Failure = error instanceof StepMistake ? StepMistake : Error;
      // biome-ignore lint/style/useErrorCause: the cause may contain secrets
      throw new Failure(`${field.join('.')} on ${context.node}: ${setting.redact(reason)}`);
    } finally {
      ended.abort();
    }
  };
}

const functionCall =
  (action: ActionFunction, { timeoutMs }: ActionScope) =>
  async ({ context, subject, globals, signal }: Call): Promise<Result> => {
    const { node } = context;
    const address = context.operator?.addressOf(node);
    if (address === undefined) throw new Error('the node is down');
    const client = async () => ((await context.connection()) as ClientSlot<unknown>).client(timeoutMs);
    const { options, secrets } = globals;
    const body = await userCall(() => action({ ...address, node, options, secrets, signal, client }, subject));
    rejectReturnedFailure(body);
    if (body === false) throw new Error('the function returned false');
    return { response: { status: 0, body: body as Json }, description: 'the function returned' };
  };

function sequence(field: Field, given: Step | Step[], scope: ActionScope): (call: Call) => Promise<Result> {
  const steps = [given].flat().map((step, at) => {
    const names = [...scope.names, 'host', 'port', ...(at > 0 ? responseNames : [])];
    return checkedStep(Array.isArray(given) ? [...field, at] : field, step, { ...scope, names });
  });
  return async (call) => {
    const { context, subject, globals, signal } = call;
    const variables = { ...context.operator?.addressOf(context.node), ...subject, ...globals };
    let last: Result | undefined;
    for (const step of steps) {
      signal.throwIfAborted();
      last = await step(call, { ...variables, ...(last && responseVariables(last.response)) });
    }
    return last!;
  };
}

/** The exit code of a shell. */
const programNotFound = 127;

function checkedStep(field: Field, { succeeds, ...step }: Step, scope: ActionScope): Send {
  const { compile, success, expected } = step.command ? stepKinds.command : stepKinds.request;
  const isSuccess = program(
    scope.compiler.source([...field, 'succeeds'], succeeds ?? success, [
      ...new Set([...responseNames, ...scope.names]),
    ]),
  );
  const send = compile(field, step, scope, isSuccess);
  return async (call, variables) => {
    const result = await send(call, variables);
    if ((await isSuccess({ ...variables, ...responseVariables(result.response) })) === true) return result;
    const Failure = step.command && result.response.status === programNotFound ? StepMistake : Error;
    const mayBeInImage = Failure === StepMistake && !step.inContainer && call.context.operator?.containerOf;
    const hint = mayBeInImage ? "; to run a program of the node's image, set 'inContainer: true'" : '';
    throw new Failure(`expected ${succeeds ?? expected}, got ${result.description}${hint}`);
  };
}

const stepKinds = {
  request: { compile: requestStep, success: 'status >= 200 and status < 300', expected: 'HTTP 2xx' },
  command: { compile: commandStep, success: 'status = 0', expected: 'exit code 0' },
};

function requestStep(field: Field, step: Step, scope: ActionScope, isSuccess: Program<unknown>): Send {
  const { compiler, names, headers, followsRedirects } = scope;
  const build = compiler.request(field, { ...step, method: step.method ?? 'GET', path: step.path! }, names, headers);
  return async ({ context, redact }, variables) => {
    const handles = async (redirect: HttpResponse) => !followsRedirects || hasRuleFor(redirect, [isSuccess], variables);
    const redirects = new Redirects(context, handles);
    const response = await redirects.send(await build(variables));
    return { response, description: redirects.describe(describeResponse(response, redact)) };
  };
}

function commandStep(field: Field, step: Step, scope: ActionScope): Send {
  const { compiler, directory, tls } = scope;
  const names = tls === undefined || tls.generate === 'peers' ? scope.names : [...scope.names, ...tlsNames];
  // Every value is required: without its port, a tool would contact a server outside the run.
  const buildWords = compiler.template([...field, 'command'], step.command!, names, []);
  const buildEnvironment = compiler.template([...field, 'environment'], step.environment ?? {}, names, []);
  const send: Send = async ({ context, redact, signal }, variables) => {
    const words = ((await buildWords(variables)) as readonly Json[])
      .flat()
      .filter((word) => word !== null)
      .map(String);
    if (words.length === 0) throw new Error('the command is empty');
    const environment = (await buildEnvironment(variables)) as Record<string, string>;
    const place = step.inContainer ? containerOf(context) : context.operator!;
    const { exitCode, stdout, stderr } = await place.run({ words, environment, directory }, signal);
    const output = bothEnds(redact(`${stderr} ${stdout}`).replaceAll(/\s+/g, ' ').trim());
    return {
      response: { status: exitCode, body: jsonOrText(stdout) },
      description: `exit code ${exitCode}${output && `: ${output}`}`,
    };
  };
  if (step.inContainer)
    return (call, variables) => send(call, { ...variables, ...containerOf(call.context).variables });
  if (!namesInTemplates([step.command, step.environment]).some((name) => name.startsWith('tls'))) return send;
  return (call, variables) =>
    call.context.operator!.withTlsFiles(variables.tls ?? {}, (paths) => send(call, { ...variables, tls: paths }));
}

function containerOf({ operator, node }: OperatorContext): NodeContainer {
  if (operator?.containerOf === undefined)
    throw new StepMistake("'inContainer' needs the environment docker or compose");
  return operator.containerOf(node);
}

/** Integers that a number would round become text, because member ids often have 64 bits. */
function jsonOrText(output: string): Json {
  try {
    return parseWithExactIntegers(output) as Json;
  } catch {
    return output;
  }
}
