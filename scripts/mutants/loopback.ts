// Loaded before Stryker, whose log server would listen on every interface, and has no option for that.
import { Server } from "node:net";

const { listen } = Server.prototype;

Server.prototype.listen = function (this: Server, ...given: unknown[]): Server {
  const namesNoAddress = typeof given[0] === "function";
  return Reflect.apply(listen, this, namesNoAddress ? [0, "localhost", ...given] : given);
};
