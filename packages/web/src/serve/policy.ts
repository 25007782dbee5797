/**
 * The app's Content Security Policy. `startWeb` sends it as a header, and the page repeats it for hosts that set no
 * headers.
 */
export const contentPolicy: Readonly<Record<string, readonly string[]>> = {
  "default-src": ["'none'"],
  // WebAssembly is needed for previews. JavaScript `eval` stays off.
  "script-src": ["'self'", "'wasm-unsafe-eval'"],
  "worker-src": ["'self'"],
  // The charts and the editor inject style elements.
  "style-src": ["'self'", "'unsafe-inline'"],
  // Wallet icons and results are data or blob URLs.
  "img-src": ["'self'", "data:", "blob:"],
  "media-src": ["blob:"],
  "font-src": ["'self'"],
  // Visitors choose their own RPC endpoints, relays and data providers.
  "connect-src": ["*"],
  "base-uri": ["'none'"],
  "form-action": ["'none'"],
};

/** Directives that browsers honor only in a header. */
export const headerOnly: Readonly<Record<string, readonly string[]>> = { "frame-ancestors": ["'none'"] };
