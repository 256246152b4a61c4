/** Shell source text. Backslashes are literal, except in `\${`. It takes no substitutions, so a script is always fixed. */
export const sh = ({ raw }: TemplateStringsArray): string => raw[0]!.replaceAll('\\${', '${');
