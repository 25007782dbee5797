def descend(depth: int) -> int:
    return descend(depth + 1)


descend(0)
