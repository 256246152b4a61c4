import type { PromiseResult } from '../../report/overview/updates.ts';
import { width } from '../../report/terminal-lines.ts';
import { wrapWithPrefix } from '../../report/wrap.ts';
import { oneLine, type Paint } from '../../support/terminal.ts';

const stateWidth = 12;
/** Leaves room for the evidence. A longer promise is not aligned. */
const maxPromiseWidth = 33;

const styles = { held: 'green', broken: 'red', 'not tested': 'yellow' } as const;

/** A table of states, promises and evidence. With several systems, each has a heading. */
export function promiseLines(promises: readonly PromiseResult[], paint: Paint): string[] {
  const lengths = promises.map(({ promise }) => oneLine(promise).length).filter((one) => one <= maxPromiseWidth);
  const promiseWidth = Math.max(0, ...lengths);
  const linesOf = ({ state, promise, why, accepted }: PromiseResult): string[] => {
    const name = oneLine(promise);
    const head = state.padEnd(stateWidth);
    const [first = '', ...rest] =
      name.length <= promiseWidth
        ? wrapWithPrefix(`${head}${name.padEnd(promiseWidth)}  `, oneLine(why), width)
        : wrapWithPrefix(head, `${name}: ${oneLine(why)}`, width);
    return [paint(accepted ? 'yellow' : styles[state], state) + first.slice(state.length), ...rest];
  };
  const systems = Map.groupBy(promises, ({ system }) => system);
  return [...systems].flatMap(([system, own]) => [
    ...(systems.size > 1 ? [paint('dim', oneLine(system))] : []),
    ...own.flatMap(linesOf),
  ]);
}
