// Few forms need this, so it loads on demand.
export { tryScript } from "@quorate/sdk/internal";
