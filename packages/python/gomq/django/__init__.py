"""GoMQ in a Django project.

Add 'gomq.django' to INSTALLED_APPS for the outbox and the command `gomq_worker`. The backend for Django's Tasks
framework is 'gomq.django.backend.TaskBackend'.
"""
