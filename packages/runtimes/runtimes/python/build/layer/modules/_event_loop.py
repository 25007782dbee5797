"""An asyncio event loop without sockets. Only timers can wake it: the sandbox has no threads, signals or network."""

import selectors
import time
from types import ModuleType


class TimerSelector(selectors.SelectSelector):
    def select(self, timeout: float | None = None) -> list:
        if self.get_map():
            return super().select(timeout)
        if timeout is None:
            raise RuntimeError("Deadlock: every asyncio task is waiting, and nothing is left that could wake one.")
        time.sleep(max(timeout, 0))
        return []


def adapt_asyncio(asyncio: ModuleType) -> None:
    selectors.DefaultSelector = TimerSelector
    # The pipe is how other threads would wake the loop.
    for name in ("_make_self_pipe", "_close_self_pipe", "_write_to_self"):
        setattr(asyncio.selector_events.BaseSelectorEventLoop, name, lambda self: None)
