import { counted } from '../../../support/format.ts';
import type { Operations } from '../../data/operations.ts';
import { searchHelp } from '../../data/query.ts';
import type { keysOf } from './key-choice.ts';
import { goTo, useTimelineState } from './state.ts';

/** The timeline's toolbar: search, row grouping and key filter. */
export function Tools(props: {
  readonly operations: Operations;
  readonly keys: ReturnType<typeof keysOf>;
  readonly matches: number;
  readonly step: (by: 1 | -1) => void;
  readonly showViolation: (() => void) | undefined;
}) {
  const { keys, matches, step, showViolation } = props;
  const search = useTimelineState((place) => place.search);
  const rows = useTimelineState((place) => place.rows);
  const key = useTimelineState((place) => place.key);
  const isSearching = search.trim() !== '';
  return (
    <div class="tools">
      <input
        type="search"
        placeholder="Search: f:write key:x outcome:unknown …"
        aria-label={`Search operations. ${searchHelp}`}
        title={searchHelp}
        value={search}
        onInput={(event) => goTo({ search: event.currentTarget.value })}
        onKeyDown={(event) => {
          if (event.key === 'Enter') step(event.shiftKey ? -1 : 1);
        }}
      />
      <output class="matches" aria-live="polite">
        {isSearching && formatMatchCount(matches)}
      </output>
      {isSearching && (
        <>
          <button type="button" disabled={matches === 0} onClick={() => step(-1)}>
            previous
          </button>
          <button type="button" disabled={matches === 0} onClick={() => step(1)}>
            next
          </button>
        </>
      )}
      <label>
        rows{' '}
        <select value={rows} onChange={({ currentTarget }) => goTo({ rows: currentTarget.value as typeof rows })}>
          <option value="clients">by client</option>
          <option value="nodes">by node</option>
        </select>
      </label>
      {(keys.length > 1 || key !== undefined) && (
        <label>
          key{' '}
          <select
            value={key === undefined ? '' : `=${key}`}
            onChange={({ currentTarget }) =>
              goTo({ key: currentTarget.value === '' ? undefined : currentTarget.value.slice(1) })
            }
          >
            <option value="">all</option>
            {(key === undefined || keys.includes(key) ? keys : [key, ...keys]).map((each) => (
              <option key={each} value={`=${each}`}>
                {each}
              </option>
            ))}
          </select>
        </label>
      )}
      <span class="spacer" />
      {showViolation !== undefined && (
        <button type="button" class="to-violation" onClick={showViolation}>
          show the violation
        </button>
      )}
      <button type="button" onClick={() => goTo({ fromNs: undefined, toNs: undefined })}>
        whole run
      </button>
    </div>
  );
}

const formatMatchCount = (matches: number): string =>
  matches === 0 ? 'no matches' : counted(matches, 'match').replace(/matchs$/, 'matches');
