import { echoes } from '../../../../../checkers/properties/applications/echoes.ts';
import { Execution } from '../execution.ts';
import type { Simulator } from '../simulator.ts';
import { names } from './common.ts';

/** A server that returns its requests. Without faults, a pass needs a response to every request. */
export const echoSimulator: Simulator = {
  name: 'echo',
  checker: echoes,
  keys: 'shared',
  defects: ['previous-request'],
  run(random, { defect, complete }) {
    const execution = new Execution(random);
    let previous = undefined as string | undefined;
    let occurred = false;
    for (const value of names('text', 1 + random.below(8))) {
      const effect = () => {
        const result = defect !== undefined && random.chance(0.5) ? (previous ?? value) : value;
        occurred ||= result !== value;
        previous = value;
        return { result };
      };
      execution.call({ f: 'echo', value }, effect, { reliable: complete });
    }
    execution.settle();
    return { events: execution.events, conclusive: defect === undefined || occurred };
  },
};
