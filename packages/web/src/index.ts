export { type RunningWeb, startWeb, type WebOptions } from "./serve/start-web.ts";
