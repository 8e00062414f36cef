"""Backends for Django's cache and tasks. As an installed app, it adds system checks and `holdfast_worker`."""
