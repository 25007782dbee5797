// Unpacks the proving keys. Unlike `circuits.ts --artifacts`, it works before the test tools are installed.
import { unpackArtifacts } from "./circuits/stored.ts";

unpackArtifacts();
