def find_library(name: str) -> None:
    """The sandbox has no shared libraries."""
    return None
