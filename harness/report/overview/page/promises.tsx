import { Scroll } from '../../page/scroll.tsx';
import type { PromiseResult } from '../updates.ts';

const dots = { held: 'pass', broken: 'violation', 'not tested': 'undecided' };

export function Promises({ promises = [] }: { readonly promises: readonly PromiseResult[] | undefined }) {
  if (promises.length === 0) return null;
  const hasSeveralSystems = promises.some(({ system }) => system !== promises[0]?.system);
  return (
    <section aria-labelledby="promises">
      <h2 id="promises">Promises</h2>
      <Scroll label="The result of each promise">
        <table class="promises">
          <thead>
            <tr>
              <th scope="col">Promise</th>
              <th scope="col">Result</th>
              <th scope="col">Evidence or remedy</th>
            </tr>
          </thead>
          <tbody>
            {promises.map(({ system, promise, state, why }) => (
              <tr key={`${system} ${promise}`}>
                <th scope="row">{hasSeveralSystems ? `${system}: ${promise}` : promise}</th>
                <td>
                  <span class={`run-dot ${dots[state]}`} /> {state}
                </td>
                <td>{why}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scroll>
    </section>
  );
}
