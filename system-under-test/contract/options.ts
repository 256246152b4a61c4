export interface OptionDeclaration {
  readonly summary: string;
  readonly default: string;
  /** The allowed values. Without these or a `format`, the option takes a positive integer. */
  readonly values?: readonly string[];
  /** The pattern of valid values, and its description for error messages. */
  readonly format?: { readonly pattern: RegExp; readonly expected: string };
  /** Values used in real deployments that change the failure modes. Absent if testing the default is enough. */
  readonly worthTrying?: readonly string[];
}
