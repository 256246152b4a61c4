import functools


def around(owner, name):
    """Decorates a function that replaces `owner.name`, and that gets the original as its first argument."""

    def replace(wrapper):
        original = getattr(owner, name)

        @functools.wraps(original)
        def replacement(*args, **kwargs):
            return wrapper(original, *args, **kwargs)

        setattr(owner, name, replacement)

    return replace
