import functools

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    Function = Callable[..., Any]


def around(owner: object, name: str) -> "Callable[[Function], None]":
    """Decorates a function that replaces `owner.name`, and that gets the original as its first argument."""

    def replace(wrapper: "Function") -> None:
        original = getattr(owner, name)

        @functools.wraps(original)
        def replacement(*args: "Any", **kwargs: "Any") -> "Any":
            return wrapper(original, *args, **kwargs)

        setattr(owner, name, replacement)

    return replace
