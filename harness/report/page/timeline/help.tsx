import { keysHelp } from './keys.ts';

/** Shown in the details pane while no operation is selected. */
export function Help() {
  return (
    <>
      <h3>Select an operation to see its details</h3>
      <p>
        Drag to pan. To zoom, click the lanes and scroll, scroll with Ctrl held, or pinch. Drag across the strip above
        the lanes to select a time range. The URL always links to the current view.
      </p>
      <KeysHelp keys={keysHelp} />
    </>
  );
}

export function KeysHelp(props: { readonly keys: typeof keysHelp }) {
  return (
    <dl class="keys">
      {props.keys.map(([keys, what]) => [
        <dt key={`${keys}?`}>
          <kbd>{keys}</kbd>
        </dt>,
        <dd key={keys}>{what}</dd>,
      ])}
    </dl>
  );
}
