/**
 * The folder of this package. The installed bundle is flat in `dist/`, so only a module directly in `src/` can find it
 * the same way in both layouts.
 */
export const packageFolder: URL = new URL("../", import.meta.url);
