// Few forms need this, so it loads on demand.
export { chooseFileNames } from "@quorate/sdk/internal";
