/** How esbuild ends a bundle whose entry is CommonJS. */
const ENTRY_CALL = /^export default (require_[\w$]+)\(\);$/m;
const MAIN_CHECK = /__require\.main(?= [!=]==? (module\d*)\b)|(?<=\b(module\d*) [!=]==? )__require\.main/g;

/**
 * Makes a bundled CommonJS script behave as it does on its own. esbuild wraps it like a library, so it wouldn't be
 * `require.main`, and a `module.exports` without any data would be the result.
 */
export function adaptEntry(bundle: string): string {
  const [call, name] = ENTRY_CALL.exec(bundle) ?? [];
  const start = bundle.lastIndexOf(`var ${name} = `);
  if (call === undefined || start === -1) return bundle;

  const entry = bundle.slice(start);
  const asMain = entry.replace(MAIN_CHECK, (_, after?: string, before?: string) => after ?? before ?? "");
  // A script that checks `require.main` calls its own main function.
  const ending = asMain === entry ? exportUnlessEmpty(`${name}()`) : `${name}();`;
  return bundle.slice(0, start) + asMain.replace(ENTRY_CALL, () => ending);
}

/** What the bundler writes in place of `import.meta.main`. */
export const IS_MAIN = "__quorate_is_main__";

/**
 * Makes `import.meta.main` true in a bundle's entry, and false in the modules that it imports.
 *
 * @param entry - Its path, as in the comment that esbuild puts above its code, which comes last.
 */
export function resolveIsMain(bundle: string, entry: string): string {
  const start = bundle.lastIndexOf(`// ${entry}\n`);
  return bundle.replaceAll(IS_MAIN, (_, offset: number) => String(start !== -1 && offset > start));
}

function exportUnlessEmpty(expression: string): string {
  const isEmpty = "value?.constructor === Object && Object.values(value).every((each) => typeof each === 'function')";
  return `export default ((value) => (${isEmpty} ? void 0 : value))(${expression});`;
}
