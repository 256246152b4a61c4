import { useMemo } from 'preact/hooks';
import { fates, type Messages } from '../../data/messages.ts';
import { inLaneOrder, type MessageFilter } from '../../data/sequence.ts';

interface FiltersProps {
  readonly messages: Messages;
  readonly filter: MessageFilter;
  readonly setFilter: (filter: MessageFilter) => void;
  readonly foldsClients: boolean;
  readonly setFolding: (folds: boolean) => void;
}

/** A node may invent a type for every message. The text filter finds the others. */
const maxChoices = 500;

export function Filters({ messages: { list, focus }, filter, setFilter, foldsClients, setFolding }: FiltersProps) {
  const choices = useMemo(
    () => ({
      participant: inLaneOrder(list.flatMap(({ src, dest }) => [src, dest])),
      type: [...new Set(list.map(({ type }) => type))].sort(),
      fate: ['dropped', ...fates],
    }),
    [list],
  );
  return (
    <div class="tools">
      <input
        type="search"
        placeholder="Text in the message"
        aria-label="Text in the message"
        value={filter.text}
        onInput={({ currentTarget }) => setFilter({ ...filter, onlyFocus: false, text: currentTarget.value })}
      />
      {(['participant', 'type', 'fate'] as const).map((name) => (
        <label key={name}>
          {name}{' '}
          <select
            value={filter[name]}
            onChange={({ currentTarget }) => setFilter({ ...filter, onlyFocus: false, [name]: currentTarget.value })}
          >
            <option value="">all</option>
            {choices[name].slice(0, maxChoices).map((choice) => (
              <option key={choice} value={choice}>
                {choice}
              </option>
            ))}
          </select>
        </label>
      ))}
      <label>
        <input type="checkbox" checked={foldsClients} onChange={() => setFolding(!foldsClients)} /> fold clients
      </label>
      {focus.length > 0 && (
        <label>
          <input
            type="checkbox"
            checked={filter.onlyFocus}
            onChange={() => setFilter({ ...filter, onlyFocus: !filter.onlyFocus })}
          />{' '}
          only the violation
        </label>
      )}
    </div>
  );
}
