import { type OperationContext, type Perform, wasNotSent } from '../../contract/operation.ts';
import { perform } from '../client/api-client.ts';
import { originOf } from './transaction.ts';

/**
 * Sends a transaction, including its retries, to the client's coordinator, so that it takes effect at most once. Only
 * if that node is unreachable does it go to another node, which may know the outcome.
 */
const transact: Perform = async (operation, context) => {
  const home = context.session === undefined ? context.node : originOf(context.session.client).node;
  if (home === context.node) return perform(operation, context);
  try {
    return await perform(operation, at(home, context));
  } catch (error) {
    if (!wasNotSent(error)) throw error;
    return perform(operation, context);
  }
};

const at = (home: string, context: OperationContext): OperationContext => ({
  ...context,
  node: home,
  nodes: context.nodes,
  signal: context.signal,
  http: (request, node = home) => context.http(request, node),
});

/** Transactions over registers, lists and counters. */
export const operations: Readonly<Record<string, Perform>> = {
  txn: transact,
  'list-txn': transact,
  'counter-txn': transact,
};
