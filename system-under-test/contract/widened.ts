/**
 * For a released field that now accepts more than it used to. In `Type & Widened<'field'>`, a value is still checked
 * against `Type`, but the field reads as `any`, so that programs written for either type compile.
 */
// biome-ignore lint/suspicious/noExplicitAny: no other type is assignable both to the former type and from the present one
export type Widened<Field extends string> = { readonly [Name in Field]?: any };
