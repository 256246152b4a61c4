import type { StreamMessage } from '../../contract/http.ts';
import { isList, type Json } from '../../contract/json.ts';
import { isNestedTooDeeply, maxNesting } from '../../contract/nesting.ts';
import { OperationError, type Perform } from '../../contract/operation.ts';
import { type Context, responseVariables } from '../compiler.ts';
import { excerpt } from '../excerpt.ts';
import { argumentsOf } from '../operation-forms.ts';
import { hasRuleFor, Redirects } from '../redirects.ts';
import { scoped, unscopedMessage } from '../scoped.ts';
import type { CompiledWatch, WatchRule } from './compiled-watch.ts';

/**
 * The `feed-watch` of a system file. A message that the rules cannot interpret ends the subscription, because skipping
 * it would look like a lost event.
 */
export const httpWatch =
  (watch: CompiledWatch, globals: Context, scope: string): Perform =>
  async (operation, subscription) => {
    const { stream, emit } = subscription;
    if (stream === undefined || emit === undefined) throw new Error('feed-watch needs the context of a subscription');
    const known = { ...argumentsOf(scoped(operation, scope)), ...globals };

    /** Emits what the first matching rule makes of the variables, and returns that rule. */
    const apply = async (rules: readonly WatchRule[], variables: Context): Promise<WatchRule | undefined> => {
      const context = { ...known, ...variables };
      for (const rule of rules) {
        const matches = await at(rule.place, async () => {
          if (isNestedTooDeeply(variables.body as Json))
            throw new Error(`the message is nested more than ${maxNesting} levels deep (the nesting limit)`);
          if ((await rule.when(context)) !== true) return false;
          const message = messageOf(rule, (await rule.value(context)) as Json | undefined, variables);
          if (message !== undefined) await emit(unscopedMessage(message, scope));
          return true;
        });
        if (matches) return rule;
      }
      return undefined;
    };

    const conditions = watch.answers.map(({ when }) => when);
    const redirects = new Redirects(subscription, (redirect) => hasRuleFor(redirect, conditions, known));
    const { response, unfollowed } = await redirects.follow(await watch.request(known), stream);
    if (unfollowed !== undefined) throw new OperationError(unfollowed.message);
    const variables = responseVariables(response);
    if ((await apply(watch.answers, variables))?.outcome === 'cancelled') return {};
    if (response.messages === undefined)
      throw new OperationError(`HTTP ${response.status} instead of a stream: ${excerpt(variables.body)}`);
    for await (const message of response.messages) {
      const rule = await apply(watch.messages, { ...message });
      if (rule === undefined)
        throw new OperationError(`${watch.place}: no rule matches ${describe(message)}`, { misread: 'unreadable' });
      if (rule.outcome === 'cancelled') break;
    }
    return {};
  };

function messageOf({ outcome }: WatchRule, value: Json | undefined, { body }: Context): Json | undefined {
  if (outcome === 'ignore') return undefined;
  if (outcome === 'cancelled') return { cancelled: value ? excerpt(value) : 'no reason given' };
  if (value === undefined) throw new Error(`${outcome} has no value for the message ${excerpt(body)}`);
  if (outcome !== 'events') return { [outcome]: value };
  // JSONata makes a list of one element that element.
  const events = isList(value) ? value : [value];
  return events.length === 0 ? undefined : { events };
}

const describe = ({ event, body }: StreamMessage): string =>
  `the ${event === undefined ? 'message' : `event '${event}' with the data`} ${excerpt(body)}`;

async function at<Value>(place: string, work: () => Promise<Value>): Promise<Value> {
  try {
    return await work();
  } catch (error) {
    throw new OperationError(`${place}: ${(error as Error).message}`, { cause: error, misread: 'unreadable' });
  }
}
